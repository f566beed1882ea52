version: 2
updates:
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    versioning-strategy: increase
    groups:
      compatible:
        update-types: [minor, patch]
    ignore:
      # Its next major versions are for newer lines of Node.js than the oldest supported one.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']
      # It refuses values that stored schemas accept, such as the host name db--replica.example.com.
      - dependency-name: '@cfworker/json-schema'
        versions: ['4.6.0']
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
  - package-ecosystem: docker
    directory: /deploy
    schedule:
      interval: weekly
