"""Adapts pages that are written for GitHub to MkDocs."""
import posixpath
import re
from pathlib import Path


def on_config(config):
    """Takes the navigation from the headings and links of the index, and adds the design notes."""
    docs = Path(config.docs_dir)
    config.nav = [{"Home": "README.md"}]
    for section in (docs / "README.md").read_text().split("\n## ")[1:]:
        links = re.findall(r"^- \[(.+?)\]\((\w[\w/-]*\.md)\)", section, re.M)
        config.nav.append({section.splitlines()[0]: [{title: page} for title, page in links]})
    config.nav.append({"Design notes": sorted(f"design/{page.name}" for page in docs.glob("design/*.md"))})


def on_page_markdown(markdown, page, config, files):
    """Points links to directories and to files outside the manual at the repository."""

    def rewrite(match):
        target = posixpath.normpath(posixpath.join(posixpath.dirname(page.file.src_uri), match[1]))
        if files.get_file_from_path(target):
            return match[0]
        return f"]({config.repo_url}/blob/main/{posixpath.normpath('docs/' + target)}{match[2]})"

    return re.sub(r"\]\(([\w./-]+)((?:#[\w-]+)?)\)", rewrite, markdown)
