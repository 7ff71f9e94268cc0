package io.millrace.deploy;

import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The links to and between the Markdown pages of a source tree. Anchors are made as GitHub makes them. Immutable. */
final class DocumentLinks {
    private static final Set<String> FOREIGN_DIRECTORIES = Set.of("target", "node_modules", ".git");
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern CODE_SPAN = Pattern.compile("``[^\n]+?``|`[^`\n]*`");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");
    /** {@code [text](target)}, or the definition {@code [name]: target}. */
    private static final Pattern LINK = Pattern.compile("(?m)(?:\\]\\(|^\\[[^\\]\n]+\\]: +)([^)\\s]+)");
    private static final Pattern ABSOLUTE = Pattern.compile("\\w+:.*");
    private static final Pattern URL = Pattern.compile("https?://\\S+");
    private static final Pattern MENTION = Pattern.compile("\\bdocs/[\\w/-]+\\.md(#[\\w-]+)?");

    private record Link(String text, Path file, String anchor) {
        static Link of(Path page, String text) {
            String[] halves = URLDecoder.decode(text, StandardCharsets.UTF_8).split("#", 2);
            return new Link(text, halves[0].isEmpty() ? page : page.resolveSibling(halves[0]).normalize(),
                    halves.length == 2 ? halves[1] : "");
        }
    }

    private final Path root;
    /** Relative to the root, as are all paths here. */
    private final List<Path> files;
    /** Each page's text without its code blocks. */
    private final Map<Path, String> pages = new TreeMap<>();

    DocumentLinks(Path root) throws IOException {
        this.root = root;
        this.files = filesUnder(root);
        for (Path file : files) {
            if (file.toString().endsWith(".md")) {
                pages.put(file, CODE_BLOCK.matcher(Files.readString(root.resolve(file))).replaceAll(""));
            }
        }
    }

    /** Relative links whose file or heading does not exist, each as {@code page -> link}. */
    List<String> brokenLinks() {
        return pages.keySet()
                .stream()
                .flatMap(page -> links(page).stream().filter(link -> !resolves(link)).map(link -> report(page, link)))
                .toList();
    }

    /** The same for pages that are named outside Markdown: in messages, comments, scripts and deployment files. */
    List<String> brokenMentions() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path file : files) {
            if (mayMentionPages(file)) {
                // Some of these files are not text, and ISO 8859-1 takes any byte.
                String text = Files.readString(root.resolve(file), StandardCharsets.ISO_8859_1);
                MENTION.matcher(URL.matcher(text).replaceAll(""))
                        .results()
                        .map(found -> Link.of(Path.of("README.md"), found.group()))
                        .filter(link -> !resolves(link))
                        .forEach(link -> broken.add(report(file, link)));
            }
        }
        return broken;
    }

    /** The pages under {@code docs} that no chain of links leads to from its index. */
    List<Path> unreachablePages() {
        Set<Path> reached = new HashSet<>();
        Deque<Path> waiting = new ArrayDeque<>(List.of(Path.of("docs", "README.md")));
        while (!waiting.isEmpty()) {
            Path page = waiting.remove();
            if (reached.add(page)) {
                links(page).forEach(link -> waiting.add(link.file()));
            }
        }
        return pages.keySet().stream().filter(page -> page.startsWith("docs") && !reached.contains(page)).toList();
    }

    /** Main source, what is deployed, and the scripts and build files at the top of the tree or of a module. */
    private boolean mayMentionPages(Path file) {
        String path = slashed(file);
        return !pages.containsKey(file) && !path.contains("/src/test/")
                && (path.contains("/src/main/") || file.startsWith("deploy") || file.getNameCount() <= 2);
    }

    private List<Link> links(Path page) {
        return LINK.matcher(CODE_SPAN.matcher(pages.getOrDefault(page, "")).replaceAll("code"))
                .results()
                .map(found -> found.group(1))
                .filter(text -> !ABSOLUTE.matcher(text).matches())
                .map(text -> Link.of(page, text))
                .toList();
    }

    private boolean resolves(Link link) {
        String page = pages.get(link.file());
        return page == null ? Files.exists(root.resolve(link.file()))
                : link.anchor().isEmpty() || anchors(page).contains(link.anchor());
    }

    private static Set<String> anchors(String page) {
        Set<String> anchors = new HashSet<>();
        HEADING.matcher(page).results().forEach(heading -> {
            String plain = heading.group(1)
                    .strip()
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("(?U)[^\\w -]", "")
                    .replace(' ', '-');
            String anchor = plain;
            for (int repeat = 1; !anchors.add(anchor); repeat++) {
                anchor = plain + "-" + repeat;
            }
        });
        return anchors;
    }

    private static String report(Path file, Link link) {
        return slashed(file) + " -> " + link.text();
    }

    private static String slashed(Path file) {
        return file.toString().replace('\\', '/');
    }

    /** Lists the files of a source tree, relative to its root, without those that builds and git make. */
    static List<Path> filesUnder(Path root) throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return !directory.equals(root) && FOREIGN_DIRECTORIES.contains(String.valueOf(directory.getFileName()))
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile()) {
                    files.add(root.relativize(file));
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return files.stream().sorted().toList();
    }
}
