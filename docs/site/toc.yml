- name: Manual
  href: docs/
  topicHref: docs/README.md
- name: API
  href: api/
