package io.millrace.database.table.definition;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The hosts to which a definition may make this node send requests: {@code remote_url_allow_hosts}. Each entry is compared with the host
 * as the URL writes it, with and without {@code :port}.
 *
 * @param patterns one must match all of the text
 */
public record AllowedHosts(Set<String> names, List<Pattern> patterns) {
    public static final AllowedHosts NONE = new AllowedHosts(Set.of(), List.of());

    public AllowedHosts {
        names = names.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
        patterns = List.copyOf(patterns);
    }

    public boolean allows(String host, int port) {
        String name = host.toLowerCase(Locale.ROOT);
        return Stream.of(name, name + ":" + port)
                .anyMatch(text -> names.contains(text)
                        || patterns.stream().anyMatch(each -> each.matcher(text).matches()));
    }
}
