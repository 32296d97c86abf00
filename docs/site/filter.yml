# docfx itself leaves out what has [EditorBrowsable(Never)].
apiRules:
  # What protoc adds to each message.
  - exclude:
      uidRegex: \.(\w+FieldNumber|Parser|Descriptor|CalculateSize|WriteTo\(.*|MergeFrom\(.*)$
      type: Member
  - exclude:
      uidRegex: ^System\.Object
      type: Type
