# Publishes a release for a version tag. See docs/internals/releasing.md for the variables and the secret.
name: Release

on:
  push:
    tags: ["[0-9]+.[0-9]+.[0-9]+*"]

permissions:
  contents: read

jobs:
  suites:
    uses: ./.github/workflows/suites.yml

  test:
    uses: ./.github/workflows/build.yml

  publish:
    needs: [test, suites]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: write
      packages: write
    env:
      VERSION: ${{ github.ref_name }}
      NAMESPACE: ${{ vars.REGISTRY_NAMESPACE }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
      - uses: azure/setup-helm@v4
      - name: Check the tag and the settings
        run: |
          : "${NAMESPACE:?set the repository variable REGISTRY_NAMESPACE to HOST/PATH}"
          if ! grep -qFx "  <version>$VERSION</version>" pom.xml; then
            echo "The tag $VERSION is not the version in pom.xml" >&2
            exit 1
          fi
      - name: Build the archive, the Debian package and the chart
        run: scripts/release --verify "$RUNNER_TEMP/release"
      - name: Build the image
        run: scripts/image --tag "$NAMESPACE/covey:$VERSION"
      - name: Push the image and the chart
        env:
          REGISTRY_USER: ${{ vars.REGISTRY_USER || github.actor }}
          REGISTRY_TOKEN: ${{ secrets.REGISTRY_TOKEN || github.token }}
        run: |
          docker login "${NAMESPACE%%/*}" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_TOKEN"
          helm registry login "${NAMESPACE%%/*}" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_TOKEN"
          docker push "$NAMESPACE/covey:$VERSION"
          helm push "$RUNNER_TEMP/release/covey-chart-$VERSION.tgz" "oci://$NAMESPACE/charts"
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$VERSION" --verify-tag --notes-file CHANGELOG.md "$RUNNER_TEMP"/release/*
