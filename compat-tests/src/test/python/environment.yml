channels:
  - conda-forge
dependencies:
  - python=3.13
  - python-confluent-kafka=2.14.0
  # The registry client imports these, but its package does not depend on them.
  - attrs
  - authlib
  - cachetools
  - fastavro
  - googleapis-common-protos
  - httpx
  - jsonschema
  - orjson
  - protobuf
  - requests
