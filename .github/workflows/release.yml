# Builds the tarball of a tag and tests its installation. It publishes nothing: the tarball is an artifact of the run.
name: release
on:
  push: { tags: ["v*"] }

permissions:
  contents: read

jobs:
  tarball:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@de0fac2e4500dabe0009e67214ff5f5447ce83dd # v6.0.2
        # The test also installs from this repository, which must not be shallow.
        with: { fetch-depth: 0, persist-credentials: false }
      - uses: actions/setup-node@48b55a011bda9f5d6aeb4c2d9c7362e8dae4041e # v6.4.0
        with: { node-version: 26 }
      - name: Check that both packages have the tag's version
        run: |
          for file in package.json checker/package.json; do
            version="$(node -p "require('./$file').version")"
            [ "v$version" = "$GITHUB_REF_NAME" ] || { echo "::error::$file has version $version"; exit 1; }
          done
      - run: npm ci
      - run: npm pack
      - run: TARBALL="whitewater-${GITHUB_REF_NAME#v}.tgz" .ci/install
      - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
        with: { name: tarball, path: whitewater-*.tgz, if-no-files-found: error }
