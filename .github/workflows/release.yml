# Publishes the release of a tag: packages, tarballs, the .NET tool and checksums on GitHub, and the image in GitHub's registry.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: write
  packages: write

jobs:
  release:
    runs-on: ubuntu-latest
    # The program must link against Debian 12's glibc, and tools/dev installs its tools from Debian.
    container: debian:12
    timeout-minutes: 90
    defaults:
      run:
        shell: bash
    steps:
      - name: Install tools
        run: |
          apt-get update
          apt-get install -y --no-install-recommends ca-certificates curl gh git libatomic1 libicu72 python3 skopeo
          git config --global --add safe.directory '*'

      - uses: actions/checkout@v7
        with:
          fetch-depth: 0
          persist-credentials: false

      - uses: actions/setup-dotnet@v6
        with:
          global-json-file: global.json

      - uses: actions/setup-node@v7
        with:
          node-version: 26
          package-manager-cache: false

      - name: Check that the tag names the program's version
        run: |
          version=$(sed -n 's|.*<Version>\(.*\)</Version>.*|\1|p' Directory.Build.props)
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but Directory.Build.props has the version $version. Correct one, and tag again."
            exit 1
          fi
          printf '%s\n' "VERSION=$version" "IMAGE=ghcr.io/${GITHUB_REPOSITORY_OWNER,,}/cpctl" >> "$GITHUB_ENV"

      - name: Build
        env:
          MINISIGN_KEY: ${{ secrets.MINISIGN_KEY }}
        run: |
          sign=()
          if [ -n "$MINISIGN_KEY" ]; then
            key=$(mktemp)
            trap 'rm -f "$key"' EXIT
            printf '%s\n' "$MINISIGN_KEY" > "$key"
            sign=(--sign "$key")
          fi
          env -u MINISIGN_KEY tools/dev release --image-repository "$IMAGE" "${sign[@]}"

      - name: Publish
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          cd "artifacts/release/$VERSION"
          skopeo login --username "$GITHUB_ACTOR" --password-stdin ghcr.io <<< "$GH_TOKEN"
          skopeo copy --all --preserve-digests "oci-archive:cpctl-$VERSION-image.tar" "docker://$IMAGE:$VERSION"
          gh release create "$GITHUB_REF_NAME" --title "cpctl $VERSION" --notes-file RELEASE-NOTES.md ./*
