package io.millrace.database.limit;

import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.Quota;
import io.millrace.catalog.access.SharedMap;
import io.millrace.database.session.ClientFacts;
import io.millrace.sql.access.Principal;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/** The counters of all quotas on this node. Thread-safe. */
public final class Quotas {
    private static final int MAX_KEY_CHARS = 256;
    private static final int MAX_REMEMBERED_USERS = 10_000;

    private final InstantSource clock;
    /** Guarded by this, as are the next two. */
    private SharedMap<Quota> defined = SharedMap.empty();
    private List<QuotaCounters> counters = List.of();
    private final Map<Holder, List<QuotaCounters>> applying = new HashMap<>();

    private record Holder(String user, Set<String> roles) {}

    /** @param intervals empty if the quota has none */
    public record Usage(String quota, String key, List<IntervalUsage> intervals) {}

    public Quotas(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * For one statement, with all quotas whose TO means the user.
     *
     * @param present called under the lock, so that no late caller brings an earlier version back
     * @param zone of times in messages
     */
    public QuotaAccount open(Supplier<Directory> present, Principal principal, ClientFacts client,
            ZoneId zone) {
        return new QuotaAccount(applyingTo(present, principal).stream()
                .map(each -> new QuotaAccount.Share(each, keyOf(each.quota(), principal.user(), client)))
                .toList(), principal.user(), clock, zone);
    }

    /** What this client has used. */
    public List<Usage> usage(Supplier<Directory> present, Principal principal, ClientFacts client) {
        return applyingTo(present, principal).stream()
                .flatMap(each -> keyOf(each.quota(), principal.user(), client).map(key -> usage(each, key)).stream())
                .toList();
    }

    /** What all keys have used. */
    public List<Usage> usage(Supplier<Directory> present) {
        return follow(present).stream().flatMap(each -> each.keys().stream().map(key -> usage(each, key))).toList();
    }

    private Usage usage(QuotaCounters of, String key) {
        return new Usage(of.quota().name(), key, of.usage(key, clock.instant()));
    }

    private synchronized List<QuotaCounters> applyingTo(Supplier<Directory> present, Principal principal) {
        Directory directory = present.get();
        List<QuotaCounters> all = follow(() -> directory);
        if (all.isEmpty() || principal.isNode()) {
            return List.of();
        }
        if (applying.size() > MAX_REMEMBERED_USERS) {
            applying.clear();
        }
        // A token may give a user the name of a role. That does not exempt the user from quotas that except the role.
        String named = directory.roles().get(principal.user()).isPresent() ? "" : principal.user();
        return applying.computeIfAbsent(new Holder(named, principal.rights().enabledRoles()),
                holder -> all.stream()
                        .filter(each -> each.quota().to().covers(holder.user(), holder.roles()))
                        .toList());
    }

    @SuppressWarnings("ReferenceEquality") // the map is immutable, and seldom replaced
    private synchronized List<QuotaCounters> follow(Supplier<Directory> present) {
        SharedMap<Quota> now = present.get().quotas();
        if (now != defined) {
            Map<UUID, QuotaCounters> earlier = new HashMap<>();
            counters.forEach(each -> earlier.put(each.quota().id(), each));
            List<QuotaCounters> next = new ArrayList<>();
            for (Quota quota : now.values().toList()) {
                next.add(earlier.computeIfAbsent(quota.id(), _ -> new QuotaCounters(quota)));
                next.getLast().redefine(quota);
            }
            counters = List.copyOf(next);
            defined = now;
            applying.clear();
        }
        return counters;
    }

    /** Empty if it takes the client's key, and there is none. */
    private static Optional<String> keyOf(Quota quota, String user, ClientFacts client) {
        Optional<String> sent = Optional.of(shortened(client.quotaKey())).filter(key -> !key.isEmpty());
        String address = client.address().getHostAddress();
        return switch (quota.key()) {
            case NONE -> Optional.of("");
            case USER_NAME -> Optional.of(user);
            case IP_ADDRESS -> Optional.of(address);
            case FORWARDED_IP_ADDRESS -> Optional
                    .of(shortened(client.forwardedFor().substring(client.forwardedFor().lastIndexOf(',') + 1).strip()));
            case CLIENT_KEY -> sent;
            case CLIENT_KEY_OR_USER_NAME -> Optional.of(sent.orElse(user));
            case CLIENT_KEY_OR_IP_ADDRESS -> Optional.of(sent.orElse(address));
        };
    }

    private static String shortened(String key) {
        return key.substring(0, Math.min(key.length(), MAX_KEY_CHARS));
    }
}
