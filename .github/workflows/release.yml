name: Release

on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+']

permissions:
  contents: read

jobs:
  notes-and-chart:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Check the tag against the versions, and take the notes from the changelog
        run: |
          mkdir -p target/release
          .ci/release-notes "$GITHUB_REF_NAME" >target/release/notes.md
      - name: Package the Helm chart
        run: |
          helm package deploy/helm/millrace --destination target
          mv target/millrace-*.tgz "target/release/millrace-${GITHUB_REF_NAME#v}-chart.tgz"
      - uses: actions/upload-artifact@v6
        with:
          name: notes-and-chart
          path: target/release/
          if-no-files-found: error

  packages-and-image:
    needs: notes-and-chart
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # deploy/image/build needs root, and --privileged for the mounts of debootstrap and buildah.
    container:
      image: buildpack-deps:bookworm
      options: --init --privileged
    env:
      LANG: C.UTF-8
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/maven
      - name: Install the tools for the image
        run: |
          DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends buildah debian-archive-keyring debootstrap
      - name: Build the Debian package, the archive and the image
        run: |
          mvn --batch-mode -Pdeb,image -DskipTests package
          version=${GITHUB_REF_NAME#v}
          mkdir -p target/release
          mv "deploy/packages/target/millrace_${version}_amd64.deb" target/release/
          mv "deploy/packages/target/millrace-$version-linux-amd64.tar.gz" target/release/
          mv deploy/target/millrace-image.tar "target/release/millrace-$version-image-amd64.tar"
      - uses: actions/upload-artifact@v6
        with:
          name: packages-and-image
          path: target/release/
          if-no-files-found: error
          compression-level: 0

  # Only this job may write to the repository, and it runs none of the repository's code.
  publish:
    needs: [notes-and-chart, packages-and-image]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          merge-multiple: true
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          sha256sum millrace* >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --title "Millrace ${GITHUB_REF_NAME#v}" --notes-file notes.md millrace* SHA256SUMS
