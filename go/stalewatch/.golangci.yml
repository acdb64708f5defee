# The linters of a new Kubebuilder project, because users lint their copy of this module with them.
version: "2"
linters:
  default: none
  enable:
    - copyloopvar
    - dupl
    - errcheck
    - goconst
    - gocyclo
    - govet
    - ineffassign
    - lll
    - misspell
    - nakedret
    - prealloc
    - revive
    - staticcheck
    - unconvert
    - unparam
    - unused
  settings:
    revive:
      rules:
        - name: comment-spacings
        - name: import-shadowing
  exclusions:
    rules:
      # Tests aren't copied, and their tables read better with one long line for each row.
      - path: _test\.go
        linters: [goconst, lll]
issues:
  # Release 0.7.0. Older code is linted when it changes.
  new-from-rev: 7b811ea4e16c35e9ffa59362ff83da5b6b99a346
  max-issues-per-linter: 0
  max-same-issues: 0
