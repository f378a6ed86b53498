# The rules are listed here because the package has no dependencies, not even package:lints.
analyzer:
  language:
    strict-casts: true
    strict-inference: true
    strict-raw-types: true

formatter:
  page_width: 160

linter:
  rules:
    - always_declare_return_types
    - annotate_overrides
    - avoid_catches_without_on_clauses
    - avoid_dynamic_calls
    - avoid_void_async
    - await_only_futures
    - camel_case_types
    - cancel_subscriptions
    - collection_methods_unrelated_type
    - comment_references
    - control_flow_in_finally
    - curly_braces_in_flow_control_structures
    - directives_ordering
    - discarded_futures
    - empty_catches
    - exhaustive_cases
    - implementation_imports
    - library_private_types_in_public_api
    - non_constant_identifier_names
    - only_throw_errors
    - prefer_const_constructors
    - prefer_final_fields
    - prefer_final_locals
    - prefer_initializing_formals
    - prefer_relative_imports
    - prefer_single_quotes
    - type_annotate_public_apis
    - unawaited_futures
    - unnecessary_lambdas
    - unnecessary_parenthesis
    - unrelated_type_equality_checks
    - use_rethrow_when_possible
    - use_super_parameters
    - void_checks
