# The SDK's signatures repeat words such as ReactElement so often that they would outrank the guides. Headings and members stay searchable.
exclude_selectors:
  - ".declarations > blockquote"
