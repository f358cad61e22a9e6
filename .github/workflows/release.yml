# Publishes a release for a version tag. See docs/internals/releasing.md for the variables and the secret.
name: Release

on:
  push:
    tags: ["[0-9]+.[0-9]+.[0-9]+*"]

permissions:
  contents: read

env:
  VERSION: ${{ github.ref_name }}
  NAMESPACE: ${{ vars.REGISTRY_NAMESPACE }}
  REGISTRY_USER: ${{ vars.REGISTRY_USER || github.actor }}

jobs:
  suites:
    uses: ./.github/workflows/suites.yml

  test:
    uses: ./.github/workflows/build.yml

  files:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - name: Check the tag and the settings
        run: |
          : "${NAMESPACE:?set the repository variable REGISTRY_NAMESPACE to HOST/PATH}"
          if ! grep -qFx "  <version>$VERSION</version>" pom.xml; then
            echo "The tag $VERSION is not the version in pom.xml" >&2
            exit 1
          fi
      - name: Build the archive, the Debian package and the chart
        run: scripts/release --namespace "$NAMESPACE" --verify target/release
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: target/release

  # Each image is built on its own architecture, which creates its class archive and starts it.
  image:
    needs: [test, suites, files]
    strategy:
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: target/release
      - name: Log in
        env:
          REGISTRY_TOKEN: ${{ secrets.REGISTRY_TOKEN || github.token }}
        run: docker login "${NAMESPACE%%/*}" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_TOKEN"
      - name: Build, start and push the image
        run: scripts/release-publish image target/release ${{ matrix.architecture }}

  publish:
    needs: image
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      attestations: write
      contents: write
      id-token: write
      packages: write
    steps:
      - uses: actions/checkout@v5
      - uses: azure/setup-helm@v4
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: target/release
      - name: Log in
        env:
          REGISTRY_TOKEN: ${{ secrets.REGISTRY_TOKEN || github.token }}
        run: |
          docker login "${NAMESPACE%%/*}" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_TOKEN"
          helm registry login "${NAMESPACE%%/*}" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_TOKEN"
      - name: Join the images, and push the chart
        id: pushed
        run: scripts/release-publish chart target/release >>"$GITHUB_OUTPUT"
      - name: Attest the provenance of the image
        uses: actions/attest-build-provenance@v3
        with:
          subject-name: ${{ steps.pushed.outputs.image }}
          subject-digest: ${{ steps.pushed.outputs.image-digest }}
          push-to-registry: true
      - name: Attest the provenance of the chart
        uses: actions/attest-build-provenance@v3
        with:
          subject-name: ${{ steps.pushed.outputs.chart }}
          subject-digest: ${{ steps.pushed.outputs.chart-digest }}
          push-to-registry: true
      - name: Attest the provenance of the files
        uses: actions/attest-build-provenance@v3
        with:
          subject-checksums: target/release/SHA256SUMS
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$VERSION" --verify-tag --notes-file CHANGELOG.md target/release/*
