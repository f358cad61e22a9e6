version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /.ci/tools]
    schedule:
      interval: weekly
    groups:
      libraries:
        # Covey uses Hazelcast internals, so each Hazelcast upgrade needs its own review: see the package `io.covey.grid`.
        exclude-patterns: ["com.hazelcast:*"]
        update-types: [minor, patch]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
  - package-ecosystem: npm
    directory: /.ci/lint
    schedule:
      interval: monthly
    groups:
      linters:
        patterns: ["*"]
