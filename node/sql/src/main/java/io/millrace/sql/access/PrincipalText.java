package io.millrace.sql.access;

import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Privilege;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * A principal between nodes: URL-encoded words with a space between them, each list after its length. The message that carries it has
 * the version.
 */
final class PrincipalText {
    private PrincipalText() {}

    static String encode(Principal principal) {
        List<Object> words = new ArrayList<>(List.of(principal.user()));
        switch (principal.identity()) {
            case Identity.Node _ -> words.add("node");
            case Identity.Configured user -> {
                words.addAll(List.of("configured", user.isUnrestricted()));
                add(words, new TreeSet<>(user.roles()));
                add(words, user.grants());
            }
            case Identity.Stored user -> {
                words.addAll(List.of("stored", user.id()));
                add(words, new TreeSet<>(user.tokenRoles()));
            }
            case Identity.Token user -> {
                words.addAll(List.of("token", user.expiresAt()));
                add(words, new TreeSet<>(user.roles()));
            }
        }
        words.add(principal.chosenRoles().isPresent());
        principal.chosenRoles().ifPresent(roles -> add(words, new TreeSet<>(roles)));
        add(words, principal.readOnlyReason().stream().toList());
        return words.stream()
                .map(word -> URLEncoder.encode(word.toString(), StandardCharsets.UTF_8))
                .collect(Collectors.joining(" "));
    }

    private static void add(List<Object> words, Collection<String> list) {
        words.add(list.size());
        words.addAll(list);
    }

    private static void add(List<Object> words, Grants grants) {
        List<GrantLine> lines = grants.lines();
        words.add(lines.size());
        for (GrantLine line : lines) {
            words.addAll(List.of(line.isRevoke(), line.withOption()));
            add(words, line.privileges().stream().map(Privilege::text).toList());
            add(words, line.target().names());
            words.addAll(List.of(line.target().isNamed(), line.target().isPrefix()));
        }
    }

    static Principal decode(String text) {
        Iterator<String> words = Arrays.stream(text.split(" ", -1))
                .map(word -> URLDecoder.decode(word, StandardCharsets.UTF_8))
                .iterator();
        String name = words.next();
        String kind = words.next();
        Principal principal = kind.equals("node") ? Principal.NODE : Principal.of(identity(name, kind, words));
        if (flag(words)) {
            principal = principal.choosing(Optional.of(Set.copyOf(list(words))));
        }
        List<String> reason = list(words);
        return reason.isEmpty() ? principal : principal.readOnly(reason.getFirst());
    }

    private static Identity identity(String name, String kind, Iterator<String> words) {
        String first = words.next();
        Set<String> roles = Set.copyOf(list(words));
        return switch (kind) {
            case "configured" -> new Identity.Configured(name, grants(words), roles, Boolean.parseBoolean(first));
            case "stored" -> new Identity.Stored(UUID.fromString(first), name, roles);
            case "token" -> new Identity.Token(name, roles, Instant.parse(first));
            default -> throw new IllegalArgumentException("no kind of user: " + kind);
        };
    }

    private static Grants grants(Iterator<String> words) {
        List<GrantLine> lines = new ArrayList<>();
        for (int left = Integer.parseInt(words.next()); left > 0; left--) {
            lines.add(new GrantLine(flag(words), flag(words),
                    list(words).stream().map(text -> Privilege.named(text).orElseThrow()).toList(),
                    new GrantTarget(list(words), flag(words), flag(words))));
        }
        return Grants.of(lines);
    }

    private static boolean flag(Iterator<String> words) {
        return Boolean.parseBoolean(words.next());
    }

    private static List<String> list(Iterator<String> words) {
        List<String> list = new ArrayList<>();
        for (int left = Integer.parseInt(words.next()); left > 0; left--) {
            list.add(words.next());
        }
        return list;
    }
}
