package io.millrace.server.config;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigNode;
import io.millrace.database.table.definition.AllowedHosts;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;

/** The section {@code remote_url_allow_hosts}. Unlike in ClickHouse, no host is allowed without it. */
final class AllowedHostsSection {
    private static final String NAME = "remote_url_allow_hosts";

    private AllowedHostsSection() {}

    static AllowedHosts parse(ConfigNode root) {
        ConfigNode section = root.section(NAME);
        ConfigKeys.refuseUnknown(NAME + ".", section, Set.of("host", "host_regexp"));
        if (!section.text().isBlank()) {
            throw new ConfigException(
                    NAME + " is '" + section.text() + "', but it must have the keys host or host_regexp");
        }
        return new AllowedHosts(section.all("host").stream().map(ConfigNode::text).collect(Collectors.toSet()),
                section.all("host_regexp").stream().map(ConfigNode::text).map(AllowedHostsSection::pattern).toList());
    }

    private static Pattern pattern(String text) {
        try {
            return Pattern.compile(text);
        } catch (PatternSyntaxException e) {
            throw new ConfigException(
                    NAME + ".host_regexp is '" + text + "', which is not a regular expression: " + e.getDescription());
        }
    }
}
