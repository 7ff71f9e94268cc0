package io.millrace.backup.plan;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * All that a RESTORE would do. Immutable.
 *
 * @param id of the {@link io.millrace.catalog.definition.StagedRestore}
 * @param shards for each shard of the backup, the shard of this cluster that gets its rows; several may go to one
 * @param staged the definitions to stage
 * @param before the catalog that it was planned on
 * @param after the catalog as it would be
 * @param freed dropped tables that must be deleted for good first, because staged ones need their places
 */
public record RestorePlan(UUID id, List<RestoredTable> tables, Map<String, String> shards, Catalog staged,
        Catalog before, Catalog after, List<TableEntry> freed, List<PlanLine> lines) {
    public RestorePlan {
        tables = List.copyOf(tables);
        shards = Collections.unmodifiableMap(new LinkedHashMap<>(shards));
        freed = List.copyOf(freed);
        lines = List.copyOf(lines);
    }

    /** The table that has this UUID in the backup; empty if it is not a part of the RESTORE. */
    public Optional<RestoredTable> ofSaved(UUID saved) {
        return tables.stream().filter(table -> table.saved().uuid().equals(saved)).findFirst();
    }

    /** The shard of this cluster for a shard of the backup. */
    public String shardOf(String savedShard) {
        return Objects.requireNonNull(shards.get(savedShard), savedShard);
    }

    public RestorePlan withLines(List<PlanLine> more) {
        return new RestorePlan(id, tables, shards, staged, before, after, freed,
                Stream.concat(lines.stream(), more.stream()).toList());
    }
}
