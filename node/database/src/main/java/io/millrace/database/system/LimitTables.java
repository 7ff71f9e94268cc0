package io.millrace.database.system;

import io.millrace.catalog.access.Principals;
import io.millrace.catalog.access.ProfileElements;
import io.millrace.catalog.access.Quota;
import io.millrace.catalog.access.QuotaResource;
import io.millrace.database.activity.Activity;
import io.millrace.database.limit.IntervalUsage;
import io.millrace.database.limit.Quotas;
import io.millrace.database.session.ClientFacts;
import io.millrace.sql.access.Need;
import io.millrace.sql.settings.Profile;
import io.millrace.sql.syntax.AccessStatement.QuotaInterval;
import io.millrace.sql.syntax.GrantTarget;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Privilege;
import io.millrace.sql.syntax.SecretText;
import io.millrace.sql.syntax.SettingsChange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The system tables of settings profiles and quotas. Each needs its SHOW privilege, but a user may see its own usage. */
public final class LimitTables {
    private static final String APPLY_TO = """
            apply_to_all UInt8
            apply_to_list Array(String)
            apply_to_except Array(String)
            """;
    /** ClickHouse's further counters. Their columns are NULL. */
    private static final List<String> NOT_COUNTED = List.of("failed_sequential_authentications",
            "queries_per_normalized_hash");

    private final Principals principals;
    private final Activity activity;

    private LimitTables(Principals principals, Activity activity) {
        this.principals = principals;
        this.activity = activity;
    }

    public static List<RowTable> of(Principals principals, Activity activity) {
        LimitTables tables = new LimitTables(principals, activity);
        return List.of(tables.profiles(), tables.elements(), tables.quotas(), tables.limits(), tables.ownUsage(),
                tables.allUsage());
    }

    private static RowTable needing(Privilege privilege, String name, String columns,
            BiConsumer<RowSink, RowTable.Scan> rows) {
        return new RowTable(name, Disclosure.OPEN, columns, (sink, scan) -> {
            scan.viewer().require(new Need(privilege, GrantTarget.ALL));
            rows.accept(sink, scan);
        });
    }

    private Map<String, ProfileElements> configured() {
        return new TreeMap<>(principals.config().profiles().byName());
    }

    private RowTable profiles() {
        return needing(Privilege.SHOW_SETTINGS_PROFILES, "settings_profiles", """
                name String
                id UUID
                storage String
                num_elements UInt64
                """ + APPLY_TO, (sink, _) -> {
            configured().forEach((name, elements) -> sink.row(name,
                    UUID.nameUUIDFromBytes(("profile " + name).getBytes(StandardCharsets.UTF_8)),
                    AccessListing.CONFIGURED,
                    count(elements), false, List.of(), List.of()));
            principals.directory()
                    .profiles()
                    .values()
                    .forEach(each -> sink.row(each.name(), each.id(), AccessListing.STORED, count(each.settings()),
                            each.to().isAll(),
                            each.to().listed(), each.to().excepted()));
        });
    }

    private static int count(ProfileElements elements) {
        return elements.profiles().size() + elements.settings().size();
    }

    private RowTable elements() {
        return needing(Privilege.SHOW_SETTINGS_PROFILES, "settings_profile_elements", """
                profile_name Nullable(String)
                user_name Nullable(String)
                role_name Nullable(String)
                index UInt64
                setting_name Nullable(String)
                value Nullable(String)
                min Nullable(String)
                max Nullable(String)
                writability Nullable(Enum8('WRITABLE' = 0, 'CONST' = 1, 'CHANGEABLE_IN_READONLY' = 2))
                inherit_profile Nullable(String)
                """, (sink, scan) -> {
            configured().forEach((name, elements) -> addElements(sink, name, null, null, elements));
            principals.directory()
                    .profiles()
                    .values()
                    .forEach(each -> addElements(sink, each.name(), null, null, each.settings()));
            if (scan.viewer().may(new Need(Privilege.SHOW_USERS, GrantTarget.ALL))) {
                new TreeMap<>(principals.config().profiles().ofUser())
                        .forEach((user, profile) -> addElements(sink, null,
                                user, null, new ProfileElements(List.of(profile), List.of())));
                principals.directory()
                        .users()
                        .values()
                        .forEach(each -> addElements(sink, null, each.name(), null, each.settings()));
            }
            if (scan.viewer().may(new Need(Privilege.SHOW_ROLES, GrantTarget.ALL))) {
                principals.directory()
                        .roles()
                        .values()
                        .forEach(each -> addElements(sink, null, null, each.name(), each.settings()));
            }
        });
    }

    private static void addElements(RowSink sink, @Nullable String profile, @Nullable String user,
            @Nullable String role, ProfileElements elements) {
        int index = 0;
        for (String inherited : elements.profiles()) {
            sink.row(profile, user, role, index++, null, null, null, null, null, inherited);
        }
        for (SettingsChange.Element each : elements.settings()) {
            sink.row(profile, user, role, index++, each.name(), shown(each.name(), each.value()),
                    shown(each.name(), each.min()), shown(each.name(), each.max()),
                    each.writability() == null ? null : each.writability().name(), null);
        }
    }

    private static @Nullable String shown(String setting, @Nullable Literal value) {
        return value == null ? null : SecretText.shown(setting, Profile.text(setting, value));
    }

    private RowTable quotas() {
        return needing(Privilege.SHOW_QUOTAS, "quotas", """
                name String
                id UUID
                storage String
                keys Array(Enum8('user_name' = 1, 'ip_address' = 2, 'forwarded_ip_address' = 3, 'client_key' = 4, \
                'normalized_query_hash' = 7))
                durations Array(UInt32)
                """ + APPLY_TO + """
                ipv4_prefix_bits Nullable(UInt8)
                ipv6_prefix_bits Nullable(UInt8)
                """, (sink, _) -> principals.directory()
                .quotas()
                .values()
                .forEach(each -> sink.row(each.name(),
                        each.id(), AccessListing.STORED,
                        Stream.of(each.key().name().toLowerCase(Locale.ROOT).split("_or_"))
                                .filter(key -> !key.equals("none"))
                                .toList(),
                        each.intervals().stream().map(QuotaInterval::seconds).toList(), each.to().isAll(),
                        each.to().listed(), each.to().excepted(), null, null)));
    }

    private RowTable limits() {
        return needing(Privilege.SHOW_QUOTAS, "quota_limits", """
                quota_name String
                duration UInt32
                is_randomized_interval UInt8
                """ + counterColumns("max_%1$s Nullable(%2$s)\n"),
                (sink, _) -> principals.directory().quotas().values().forEach(quota -> {
                    for (QuotaInterval interval : quota.intervals()) {
                        List<@Nullable Object> row = new ArrayList<>(
                                List.of(quota.name(), interval.seconds(), interval.isRandomized()));
                        Map<QuotaResource, Long> maxima = Quota.maxima(interval);
                        Stream.of(QuotaResource.values()).forEach(each -> row.add(amount(each, maxima.get(each))));
                        row.addAll(Collections.nCopies(NOT_COUNTED.size(), null));
                        sink.row(row.toArray());
                    }
                }));
    }

    private RowTable ownUsage() {
        return new RowTable("quota_usage", Disclosure.OPEN, usageColumns(""),
                (sink, scan) -> usageOf(scan).forEach(usage -> addUsage(sink, usage, List.of())));
    }

    private RowTable allUsage() {
        return needing(Privilege.SHOW_QUOTAS, "quotas_usage", usageColumns("is_current UInt8\n"), (sink, scan) -> {
            List<Quotas.Usage> own = usageOf(scan);
            for (Quotas.Usage usage : activity.quotas().usage(principals::directory)) {
                addUsage(sink, usage, List.of(own.stream()
                        .anyMatch(each -> each.quota().equals(usage.quota()) && each.key().equals(usage.key()))));
            }
        });
    }

    private List<Quotas.Usage> usageOf(RowTable.Scan scan) {
        ClientFacts client = activity.find(scan.context().queryId())
                .map(query -> query.facts().client())
                .orElse(ClientFacts.LOCAL);
        return activity.quotas().usage(principals::directory, scan.viewer(), client);
    }

    private static String usageColumns(String afterKey) {
        return "quota_name String\nquota_key String\n" + afterKey + """
                start_time Nullable(DateTime)
                end_time Nullable(DateTime)
                duration Nullable(UInt32)
                """ + counterColumns("%1$s Nullable(%2$s)\nmax_%1$s Nullable(%2$s)\n");
    }

    /** @param lines for one counter, from its name and its type */
    private static String counterColumns(String lines) {
        return Stream.concat(Stream.of(QuotaResource.values()).map(QuotaResource::text), NOT_COUNTED.stream())
                .map(name -> String.format(Locale.ROOT, lines, name,
                        name.equals(QuotaResource.EXECUTION_TIME.text()) ? "Float64" : "UInt64"))
                .collect(Collectors.joining());
    }

    private static void addUsage(RowSink sink, Quotas.Usage usage, List<Object> afterKey) {
        List<@Nullable Object> head = new ArrayList<>(List.of(usage.quota(), usage.key()));
        head.addAll(afterKey);
        int width = head.size() + 3 + 2 * (QuotaResource.values().length + NOT_COUNTED.size());
        if (usage.intervals().isEmpty()) {
            sink.row(Arrays.copyOf(head.toArray(), width));
        }
        for (IntervalUsage interval : usage.intervals()) {
            List<@Nullable Object> row = new ArrayList<>(head);
            row.addAll(List.of(interval.start(), interval.end(), interval.length().toSeconds()));
            for (QuotaResource resource : QuotaResource.values()) {
                row.add(amount(resource, interval.used().getOrDefault(resource, 0L)));
                row.add(amount(resource, interval.maxima().get(resource)));
            }
            sink.row(Arrays.copyOf(row.toArray(), width));
        }
    }

    private static @Nullable Object amount(QuotaResource resource, @Nullable Long counted) {
        return counted != null && resource == QuotaResource.EXECUTION_TIME ? (Object) (counted / 1e9) : counted;
    }
}
