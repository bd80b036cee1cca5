version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /.ci/linters]
    schedule:
      interval: weekly
    ignore:
      # A new version of Kafka changes our behaviour; see compat-tests/README.md.
      - dependency-name: org.apache.kafka:*
      # JRaft's generated code needs protobuf 3.25.
      - dependency-name: com.google.protobuf:*
        update-types: [version-update:semver-major]
      # See pom.xml.
      - dependency-name: com.google.api.grpc:proto-google-common-protos
  - package-ecosystem: npm
    directory: /.ci/linters
    schedule:
      interval: monthly
  - package-ecosystem: github-actions
    directories: [/, /.github/actions/as-root]
    schedule:
      interval: monthly
