name: Home Assistant
documentation: https://www.home-assistant.io/docs/
detect:
  images: [home-assistant, homeassistant]
port: 8123
runs_jobs_inside: true

layout_source: read
layouts:
  - file: backup\.json$
    beside: ^homeassistant\.tar(?:\.gz)?$
  - file: backup\.json$
    says: ^(?=[^]*"slug")(?=[^]*"protected")[^]*"(?:homeassistant|addons)"
parts: ^[^/]+\.tar(?:\.gz)?$
manifest:
  file: backup.json
  names:
    - field: homeassistant.version
      files: [homeassistant.tar.gz, homeassistant.tar]
    - field: addons.slug
      files: ['{}.tar.gz', '{}.tar']
    - field: folders
      files: ['{}.tar.gz', '{}.tar']
  admits:
    - field: homeassistant.exclude_database
      is: ^true$
      text: The manifest shows that the history database was excluded.
  locks_parts: protected
