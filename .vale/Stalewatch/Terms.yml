extends: substitution
message: "Use '%s' instead of '%s'."
level: error
ignorecase: true
swap:
  "stuck[ -]kinds?": check
