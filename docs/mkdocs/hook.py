"""Makes MkDocs build a site from pages that are written for GitHub.

A file has the same path in the site as in the repository, so relative links keep their meaning. The pages are those in
docs and all that they lead to. The navigation follows the manual's index.

MkDocs' own Markdown differs from GitHub's in nested lists, in code within lists and in tables. So the pages are parsed
as CommonMark with GitHub's tables. Each warning fails a strict build.
"""

import html
import posixpath
import re
from collections.abc import Iterator
from itertools import pairwise
from pathlib import Path
from typing import Any
from urllib.parse import quote, unquote, urlsplit

from markdown_it import MarkdownIt
from markdown_it.token import Token
from mkdocs.config.defaults import MkDocsConfig
from mkdocs.livereload import LiveReloadServer
from mkdocs.plugins import get_plugin_logger
from mkdocs.structure.files import File, Files
from mkdocs.structure.pages import Page
from mkdocs.structure.toc import AnchorLink, TableOfContents
from pygments import highlight
from pygments.formatters import HtmlFormatter
from pygments.lexers import get_lexer_by_name
from pygments.util import ClassNotFound

ROOT = Path(__file__).resolve().parents[2]
FRONT_PAGE = "README.md"
INDEX = "docs/README.md"
ADDRESS_ATTRIBUTES = {"link_open": "href", "image": "src"}
DEEPEST_LISTED_HEADING = 3
LONGEST_WORD_IN_CELL = 24

log = get_plugin_logger("site")
parser = MarkdownIt("commonmark").enable(["table", "strikethrough"])


def on_files(files: Files, config: MkDocsConfig) -> Files:
    """Adds the pages and their images to the site, and sets the navigation."""
    pages, images = discover()
    sections = listed_sections(pages)
    titles = {path: title_of(path, tokens) for path, tokens in pages.items()}
    for listed in sections.values():
        titles |= listed
    titles |= {FRONT_PAGE: "Overview", INDEX: "Contents"}
    for path in [*pages, *sorted(images | {config.theme["logo"]})]:
        file = File(path, str(ROOT), config.site_dir, config.use_directory_urls)
        files.append(file)
        if path in pages:
            # A page attaches itself to its file, and MkDocs then makes no other.
            GitHubPage(titles[path], file, config)
    config.nav = navigation(sections, titles)
    return files


def on_serve(server: LiveReloadServer, **_: object) -> LiveReloadServer:
    """Makes the preview follow changes of the pages, none of which are in MkDocs' docs_dir."""
    pages, images = discover()
    server.watch(str(ROOT / "docs"))
    for path in [*pages, *images]:
        if not path.startswith("docs/"):
            server.watch(str(ROOT / path))
    return server


def discover() -> tuple[dict[str, list[Token]], set[str]]:
    """Returns the parsed pages by path, and the paths of their images."""
    pages: dict[str, list[Token]] = {}
    images: set[str] = set()
    waiting = [FRONT_PAGE, *(file.relative_to(ROOT).as_posix() for file in (ROOT / "docs").rglob("*.md"))]
    while waiting:
        page = waiting.pop()
        if page in pages:
            continue
        pages[page] = parser.parse((ROOT / page).read_text(encoding="utf-8"))
        for token in inline_tokens(pages[page]):
            if token.type in ADDRESS_ATTRIBUTES and (target := target_of(page, address_of(token))):
                if token.type == "image":
                    images.add(target)
                elif target.endswith(".md"):
                    waiting.append(target)
    return dict(sorted(pages.items())), images


def listed_sections(pages: dict[str, list[Token]]) -> dict[str, dict[str, str]]:
    """Returns the sections of the index, each with the titles of its pages by path. A page's first link counts."""
    section: dict[str, str] = {}
    sections = {"Getting started": section}
    seen = {FRONT_PAGE, INDEX}
    for before, block in pairwise(pages[INDEX]):
        tokens = block.children or []
        if before.type == "heading_open" and before.tag == "h2":
            section = sections.setdefault(plain_text(tokens), {})
        for start, end in links_in(tokens):
            target = target_of(INDEX, address_of(tokens[start]))
            if target is not None and target in pages and target not in seen:
                seen.add(target)
                title = plain_text(tokens[start:end])
                # A link within a sentence begins in lower case. The name of a command has to stay so.
                if tokens[start + 1].type == "text":
                    title = title[:1].upper() + title[1:]
                section[target] = title
    return {name: listed for name, listed in sections.items() if listed}


def navigation(sections: dict[str, dict[str, str]], titles: dict[str, str]) -> list[Any]:
    """Returns MkDocs' setting nav.

    A page that the index does not list goes below the nearest README.md above it, or else into the last section.
    """
    top = [FRONT_PAGE, INDEX]
    paths = {name: list(listed) for name, listed in sections.items()}
    below: dict[str, list[str]] = {}
    for path in sorted(set(titles).difference(top, *sections.values())):
        readmes = ((folder / "README.md").as_posix() for folder in Path(path).parents)
        parent = next((readme for readme in readmes if readme in titles and readme not in [path, *top]), None)
        (below.setdefault(parent, []) if parent else paths[next(reversed(paths))]).append(path)

    def entry(path: str) -> object:
        return {titles[path]: [path, *map(entry, below[path])]} if path in below else path

    return [*top, *({name: [entry(path) for path in listed]} for name, listed in paths.items())]


class GitHubPage(Page):
    """A page that is rendered as GitHub renders it. MkDocs checks its links against the anchors of the other pages."""

    def render(self, config: MkDocsConfig, files: Files) -> None:
        tokens = parser.parse(self.markdown or "")
        self.links_to_anchors = {}
        for block in tokens:
            if block.type in ("fence", "code_block"):
                block.type, block.content = "html_block", highlighted(block)
                continue
            for token in [block, *(block.children or [])]:
                if token.type.startswith("html_") and re.search(r"\s(href|src)\s*=", token.content, re.IGNORECASE):
                    self.warn(f"write {token.content.strip()} in Markdown, so that its address can be checked")
            if block.children:
                self.point_links(block.children, config, files)
                self.point_images(block.children, files)
        self.anchor_headings(tokens)
        for before, block in pairwise(tokens):
            if before.type == "td_open":
                # The search shows whole paragraphs, and would otherwise run the cells of a table together.
                block.children = [raw("<p>"), *map(breakable, block.children or []), raw("</p>")]
        self.content = parser.renderer.render(tokens, parser.options, {})

    def point_links(self, tokens: list[Token], config: MkDocsConfig, files: Files) -> None:
        """Points each link at a file of the site or at the repository. Without either, only its text remains."""
        assert self.links_to_anchors is not None
        for start, end in links_in(tokens):
            link, address = tokens[start], address_of(tokens[start])
            if is_external(address):
                continue
            anchor = urlsplit(address).fragment
            fragment = f"#{anchor}" if anchor else ""
            target = target_of(self.file.src_uri, address)
            if target is None:
                self.warn(f"the link '{address}' leads to no file of the repository")
            elif file := files.get_file_from_path(target):
                link.attrs["href"] = file.url_relative_to(self.file) + fragment
                if anchor:
                    self.links_to_anchors.setdefault(file, {})[unquote(anchor)] = address
            elif config.repo_url:
                kind = "tree" if (ROOT / target).is_dir() else "blob"
                link.attrs["href"] = f"{config.repo_url.rstrip('/')}/{kind}/HEAD/{quote(target)}{fragment}"
            else:
                link.tag = tokens[end].tag = "span"
                link.attrs = {"title": f"{target} in the repository"}

    def point_images(self, tokens: list[Token], files: Files) -> None:
        """Points each image at its copy in the site. As on GitHub, a click on it opens it in full size."""
        linked = {position for start, end in links_in(tokens) for position in range(start, end)}
        for position, token in reversed(list(enumerate(tokens))):
            if token.type != "image":
                continue
            target = target_of(self.file.src_uri, address_of(token))
            file = files.get_file_from_path(target) if target else None
            if file is None:
                self.warn(f"the image '{address_of(token)}' is not a file of the repository")
                continue
            token.attrs["src"] = url = file.url_relative_to(self.file)
            if position not in linked:
                tokens[position : position + 1] = [raw(f'<a href="{html.escape(url)}">'), token, raw("</a>")]

    def anchor_headings(self, tokens: list[Token]) -> None:
        """Gives each heading the anchor that GitHub gives it, and makes the table of contents."""
        self.present_anchor_ids = set()
        contents: list[AnchorLink] = []
        for heading, inline in pairwise(tokens):
            if heading.type != "heading_open" or inline.children is None:
                continue
            text = plain_text(inline.children)
            anchor = plain = re.sub(r"[^\w -]", "", text.lower()).replace(" ", "-")
            repeats = 0
            while anchor in self.present_anchor_ids:
                repeats += 1
                anchor = f"{plain}-{repeats}"
            self.present_anchor_ids.add(anchor)
            heading.attrs["id"] = anchor
            inline.children.append(raw(f'<a class="headerlink" href="#{anchor}" title="Link to this section">¶</a>'))
            level = int(heading.tag[1])
            if level <= DEEPEST_LISTED_HEADING:
                siblings = contents
                while siblings and siblings[-1].level < level:
                    siblings = siblings[-1].children
                siblings.append(AnchorLink(html.escape(text), anchor, level))
        self.toc = TableOfContents(contents)

    def warn(self, problem: str) -> None:
        log.warning("In %s, %s.", self.file.src_uri, problem)


def target_of(page: str, address: str) -> str | None:
    """Returns the path in the repository that an address on a page names, or None if there is no such path.

    A folder stands for its README.md, if it has one.
    """
    if is_external(address):
        return None
    path = unquote(urlsplit(address).path)
    if not path:
        return page
    # On GitHub, a path with a leading slash begins at the top of the repository.
    target = posixpath.normpath(posixpath.join(posixpath.dirname(page), path).lstrip("/"))
    if target.split("/")[0] == ".." or not (ROOT / target).exists():
        return None
    readme = posixpath.normpath(f"{target}/README.md")
    return readme if (ROOT / readme).is_file() else target


def is_external(address: str) -> bool:
    parts = urlsplit(address)
    return bool(parts.scheme or parts.netloc)


def address_of(token: Token) -> str:
    return str(token.attrs[ADDRESS_ATTRIBUTES[token.type]])


def inline_tokens(blocks: list[Token]) -> Iterator[Token]:
    return (token for block in blocks for token in block.children or [])


def links_in(tokens: list[Token]) -> list[tuple[int, int]]:
    """Returns the positions of the tokens that open and close each link."""
    marks = [position for position, token in enumerate(tokens) if token.type in ("link_open", "link_close")]
    return list(zip(marks[::2], marks[1::2], strict=True))


def title_of(path: str, blocks: list[Token]) -> str:
    """Returns the text of a page's first heading, or its path if it has none."""
    headings = (inline for before, inline in pairwise(blocks) if before.type == "heading_open")
    return next((plain_text(heading.children or []) for heading in headings), path)


def plain_text(tokens: list[Token]) -> str:
    texts = (token for token in tokens if token.type in ("text", "code_inline", "softbreak"))
    return "".join(" " if token.type == "softbreak" else token.content for token in texts)


def raw(markup: str) -> Token:
    return Token("html_inline", "", 0, content=markup)


def breakable(token: Token) -> Token:
    """Lets a long name break at its punctuation, so that it does not push a table's other columns out of sight."""
    if token.type not in ("text", "code_inline"):
        return token
    markup, length = "", 0
    for piece in re.split(r"(?<=[\s_/,(])|(?<=\.)(?!\d)", token.content):
        if length and length + len(piece.rstrip()) > LONGEST_WORD_IN_CELL:
            markup, length = markup + "<wbr>", 0
        markup += html.escape(piece, quote=False)
        length = 0 if piece[-1:].isspace() else length + len(piece)
    return raw(f"<code>{markup}</code>" if token.type == "code_inline" else markup)


def highlighted(code: Token) -> str:
    """Returns a block of code as the HTML that Material expects. A block in an unknown language has no colours."""
    language = code.info.strip().partition(" ")[0] or "text"
    try:
        lexer = get_lexer_by_name(language)
    except ClassNotFound:
        lexer = get_lexer_by_name("text")
    # The style sheet wraps long lines of SQL. A table of results must keep its lines.
    classes = "highlight language-sql" if language == "sql" else "highlight"
    return highlight(code.content, lexer, HtmlFormatter(wrapcode=True, cssclass=classes))
