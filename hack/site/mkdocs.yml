site_name: Warren
repo_url: https://github.com/warren-mq/warren
edit_uri: ""
docs_dir: ../../docs
site_dir: ../../out/site
use_directory_urls: false
strict: true
hooks: [hooks.py]
extra_css: [site.css]
validation:
  anchors: warn
theme:
  name: material
  custom_dir: theme
  font: false
  features: [content.code.copy, navigation.footer, search.highlight]
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default}
    - {media: "(prefers-color-scheme: dark)", scheme: slate}
markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc: {permalink: true}
