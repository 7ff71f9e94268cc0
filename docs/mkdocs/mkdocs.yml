# The manual as a web site, which docs/site builds. The hook finds the pages, makes the navigation and renders the Markdown,
# so the settings nav and markdown_extensions have no effect.
site_name: Millrace
site_description: Millrace loads Kafka topics into replicated, columnar tables exactly once.
site_url: !ENV MILLRACE_SITE_URL
repo_url: !ENV MILLRACE_REPOSITORY_URL
edit_uri: ''
copyright: Licensed under the Apache License 2.0.

docs_dir: static
site_dir: ../../target/site
hooks: [hook.py]
extra_css: [site.css]

validation:
  anchors: warn
  omitted_files: warn

theme:
  name: material
  custom_dir: overrides
  # Material's own fonts would be loaded from another host.
  font: false
  # The hook takes this file from the repository.
  logo: &logo node/console/src/main/resources/io/millrace/console/logo.svg
  favicon: *logo
  features:
    - content.code.copy
    - navigation.footer
    - search.highlight
    - toc.follow
  palette:
    - media: (prefers-color-scheme)
      primary: custom
      accent: custom
      toggle: {icon: material/brightness-auto, name: Use the light scheme}
    - media: '(prefers-color-scheme: light)'
      scheme: default
      primary: custom
      accent: custom
      toggle: {icon: material/brightness-7, name: Use the dark scheme}
    - media: '(prefers-color-scheme: dark)'
      scheme: slate
      primary: custom
      accent: custom
      toggle: {icon: material/brightness-4, name: Use the scheme of the system}

plugins:
  - search:
      # Punctuation ends a word, so that a name is found in system.parts or toDate(x). An underscore does not.
      separator: '[\s\-,:;!?=\[\]{}()"''`/|*]+|\.(?!\d)|&[lg]t;'
