# Hooks for https://pre-commit.com. They run the `registrar` on the PATH, over the roots of registrar.toml or the paths in `args`.
# They take no file names, because a changed import can break a file that has not changed.
# With `args: [--git, origin/main...HEAD]`, the first one compares with that branch instead of the last commit.
- id: registrar-check
  name: Check that schemas are compatible with the last commit
  entry: registrar check --git HEAD --quiet
  language: system
  pass_filenames: false
  files: &schemas (?i)(\.(avsc|avdl|avpr|avro|proto|json|ya?ml)|registrar\.toml)$
- id: registrar-validate
  name: Check that schemas are valid
  entry: registrar check --validate --quiet
  language: system
  pass_filenames: false
  files: *schemas
