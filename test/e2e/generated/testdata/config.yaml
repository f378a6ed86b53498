package: generated
output: client.go
generate:
  models: true
  client: true
output-options:
  type-mapping:
    integer:
      default:
        type: int32 # as in the generators for Java, C# and Rust
