package io.millrace.database.table.ttl;

import io.millrace.coordination.log.PartId;
import io.millrace.database.system.StorageNames;
import io.millrace.database.table.mergetree.AddedColumns;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.table.QueryContext;
import io.millrace.storage.part.TableLayout;
import io.millrace.storage.table.PartIndex;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.storage.tier.PartTimes;
import io.millrace.storage.tier.PolicyVolume;
import io.millrace.storage.tier.StoragePolicy;
import io.millrace.storage.tier.TierRules;
import io.millrace.values.allowance.Allowance;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Tells when the TTL moves and deletes a whole part. It reads rows only for an expression that does not simply rise with one column.
 * Otherwise it goes by the statistics of the part. These can be some hours early where months are added, which does a move no harm.
 * Any thread.
 */
record MoveTimes(List<Expiry> moves, Optional<Expiry> deletion, AddedColumns added,
        PartIndex index) {
    /** Empty unless the table's policy has a cold disk. */
    static Optional<TierRules> rulesOf(StorageNames names, TableLayout layout, PartIndex index,
            Supplier<QueryContext> contexts) {
        return names.policy().filter(StoragePolicy::hasColdDisk).map(policy -> {
            List<PolicyVolume> destinations = new ArrayList<>();
            List<Expiry> moves = new ArrayList<>();
            Expiry deletion = null;
            for (DdlStatement.TtlElement rule : names.table().storage().ttl()) {
                if (rule.destination() instanceof DdlStatement.TtlDestination.Move move) {
                    names.destination(move).ifPresent(volume -> {
                        destinations.add(volume);
                        moves.add(new Expiry(rule.expression(), null, layout, contexts));
                    });
                } else if (rule.destination() == null && rule.where() == null && rule.groupBy().isEmpty()) {
                    deletion = new Expiry(rule.expression(), null, layout, contexts);
                }
            }
            return new TierRules(policy, destinations, new MoveTimes(moves, Optional.ofNullable(deletion),
                    new AddedColumns(names.table(), layout, contexts), index)::of);
        });
    }

    private Optional<PartTimes> of(PartId part, Allowance allowance) {
        try (PartSnapshot held = index.snapshotOf(List.of(part)).orElse(null)) {
            return held == null ? Optional.empty()
                    : Optional.of(allowance.during(
                            () -> new PartTimes(moves.stream().map(rule -> lastOf(rule, held, allowance)).toList(),
                                    deletion.map(rule -> lastOf(rule, held, allowance)).orElse(PartTimes.NEVER))));
        }
    }

    private long lastOf(Expiry rule, PartSnapshot part, Allowance allowance) {
        long last = rule.endsOf(part.parts().getFirst().stored())
                .map(rule::lastOf)
                .orElseGet(() -> Stream
                        .generate(PartBounds.rows(part, rule.requiredColumns().distinct().toList(), added,
                                allowance))
                        .takeWhile(Objects::nonNull)
                        .mapToLong(rule::lastOf)
                        .max()
                        .orElse(0));
        return last == 0 ? PartTimes.NEVER : last;
    }
}
