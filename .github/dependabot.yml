version: 2
updates:
  # An update can change licenses.txt and examples/bench/go.mod; see CONTRIBUTING.md.
  - package-ecosystem: gomod
    directories: [/, /examples/bench, /realsystems]
    schedule:
      interval: monthly
    groups:
      go:
        patterns: ['*']
  - package-ecosystem: npm
    directories: [/server/cloudflare, /internal/e2e/npm, /internal/e2e/lighthouse, /npm/example]
    schedule:
      interval: monthly
    groups:
      npm:
        patterns: ['*']
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
