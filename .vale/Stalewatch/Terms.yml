extends: substitution
message: "Use '%s' instead of '%s'."
level: error
ignorecase: true
swap:
  "stuck[ -]kinds?": check
  "verdicts?": finding
  'judge(?:[sd](?!\.ts))?|judging(?!-)': evaluate
  "sightings?": observation
  "rescues?": recovered trigger
  "look-alikes?": healthy case
  "ghosts?": stale entry
  "parents?(?! span)": owner
  "(?:an?|the|each|every|this|that|one|no|next|last|first|earlier|later|skipped|failed|new|whole|single) pass(?:'s)?": reconcile
  "(?<!client-node |time |it |otherwise )passes(?! (?:through|to|on|the|by|it))": reconciles
