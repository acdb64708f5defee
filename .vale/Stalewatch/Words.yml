extends: substitution
message: "Use '%s' instead of '%s'."
level: warning
ignorecase: true
swap:
  'for\s+ever': forever
  'made\s+anew': recreate
