# Runs all tests, builds the packages and the image of a tag such as v0.5.0, and attaches them to a draft release.
# It publishes to no registry.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  version:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Check that the tag is the version
        run: |
          fail() { echo "::error::$1"; exit 1; }
          version=$(sed -n 's|.*<VersionPrefix>\(.*\)</VersionPrefix>.*|\1|p' Directory.Build.props)
          [ "$GITHUB_REF_NAME" = "v$version" ] || fail "The tag is $GITHUB_REF_NAME, but VersionPrefix in Directory.Build.props is $version."
          grep -qxF "    newTag: $version" k8s/base/kustomization.yaml || fail "The image in k8s/base/kustomization.yaml does not have the tag $version."
          [ -f "docs/releases/${version%.*}.md" ] || fail "The release notes docs/releases/${version%.*}.md are missing."

  test:
    needs: version
    uses: ./.github/workflows/nightly.yml

  soak:
    needs: test
    uses: ./.github/workflows/nightly.yml
    with:
      parts: '["soak-1", "soak-2", "soak-3", "soak-4", "soak-5", "soak-6", "soak-7", "soak-8", "soak-9", "soak-10", "soak-11", "soak-12", "soak-13"]'

  build:
    needs: version
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - run: dotnet pack AkkaAgentNet.sln -o "$RUNNER_TEMP/release"
      - run: dotnet publish src/AgentNet.Cli --os linux -t:PublishContainer -p:ContainerArchiveOutputPath="$RUNNER_TEMP/release/agentnet-image.tar.gz"
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: ${{ runner.temp }}/release
          if-no-files-found: error

  # Only this job can write to the repository, and it runs none of its code.
  draft:
    needs: [soak, build]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      - name: Create the draft release
        run: |
          version=${GITHUB_REF_NAME#v}
          notes="$GITHUB_SERVER_URL/$GH_REPO/blob/$GITHUB_REF_NAME/docs/releases/${version%.*}.md"
          gh release create "$GITHUB_REF_NAME" ./* --draft --verify-tag \
            --title "AkkaAgentNet $version" --notes "Read the [release notes]($notes) before you upgrade."
