package io.millrace.rebalance.run;

import io.millrace.catalog.deadletter.DeadLetterTables;
import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.catalog.definition.TableKind;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.shard.Placement;
import io.millrace.coordination.shard.Shard;
import io.millrace.coordination.znode.Versioned;
import io.millrace.database.table.definition.TableServices;
import io.millrace.database.table.distributed.ShardingKey;
import io.millrace.rebalance.move.MoveWatch;
import io.millrace.rebalance.run.RebalanceMessages.SlotCounts;
import io.millrace.rebalance.run.RebalanceMessages.Survey;
import io.millrace.storage.call.Replies;
import io.millrace.values.error.UserException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.function.Predicate;

/** Gathers what one plan is made of (step 2), and changes nothing. Used once, by one thread. */
final class ClusterSurvey {
    private final TableServices services;
    private final Catalog catalog;
    private final MoveRules rules;
    private final List<Shard> shards;
    private final Predicate<Shard> isLeaving;
    private final WorkCalls calls;
    private final MoveWatch watch;
    /** By shard, those of the nodes that have answered. */
    private final Map<String, List<Survey>> surveys = new HashMap<>();

    ClusterSurvey(TableServices services, Catalog catalog, List<Shard> shards, Predicate<Shard> isLeaving,
            WorkCalls calls, MoveWatch watch) {
        this.services = services;
        this.catalog = catalog;
        this.rules = new MoveRules(catalog, services.contexts());
        this.shards = shards;
        this.isLeaving = isLeaving;
        this.calls = calls;
        this.watch = watch;
    }

    /** @param only empty for all tables */
    RebalancePlan plan(List<UUID> only) {
        List<TableEntry> tables = catalog.tables()
                .filter(table -> (only.isEmpty() || only.contains(table.uuid())) && isConcerned(table))
                // Replay records move before their dead letters, which would otherwise be replayed again.
                .sorted(Comparator.comparing((TableEntry table) -> !table.name().equals(DeadLetterTables.REPLAYS))
                        .thenComparing(table -> table.name().toString()))
                .toList();
        // Read before the surveys, so that the surveys include every move that a placement records.
        Map<UUID, Placement> placements = new HashMap<>();
        tables.forEach(table -> services.storage()
                .placements()
                .read(table.uuid())
                .map(Versioned::value)
                .filter(Placement::hasKey)
                .ifPresent(placement -> placements.put(table.uuid(), placement)));
        survey(tables.stream()
                .filter(table -> table.kind() != TableKind.NULL && isOpen(table))
                .map(TableEntry::uuid)
                .toList());
        return RebalancePlanner.plan(shards.stream().map(this::roomOf).toList(),
                tables.stream()
                        .map(table -> surveyed(table, Optional.ofNullable(placements.get(table.uuid()))))
                        .toList());
    }

    private boolean isConcerned(TableEntry table) {
        return switch (table.kind()) {
            case KAFKA, ICEBERG, MEMORY, FILE, NULL, UNREADABLE -> true;
            default -> table.kind().has(TableKind.Feature.REPLICA)
                    && (rules.jobOn(table).isPresent() || (!rules.isCommon(table) && !rules.isRefreshed(table)));
        };
    }

    private static boolean isOpen(TableEntry table) {
        return !table.isDetached() && table.kind() != TableKind.UNREADABLE;
    }

    private void survey(List<UUID> tables) {
        Replies<RebalanceMessages.Answer> replies = calls.tryEach(
                shards.stream().flatMap(shard -> shard.liveNodes().stream()).toList(),
                new RebalanceMessages.SurveyTables(tables), watch);
        for (Shard shard : shards) {
            List<Survey> answers = shard.liveNodes()
                    .stream()
                    .map(node -> replies.answers().get(node.name()))
                    .filter(Objects::nonNull)
                    .map(Survey.class::cast)
                    .toList();
            if (answers.isEmpty()) {
                throw new RetriableException("shard " + shard.name() + " does not answer: "
                        + Objects.requireNonNull(replies.failures().get(calls.replicaOf(shard).name())).getMessage());
            }
            surveys.put(shard.name(), answers);
        }
    }

    private List<Survey> surveysOf(Shard shard) {
        return Objects.requireNonNull(surveys.get(shard.name()));
    }

    private ShardRoom roomOf(Shard shard) {
        Survey fullest = surveysOf(shard).stream().min(Comparator.comparingLong(Survey::freeBytes)).orElseThrow();
        return new ShardRoom(shard.name(), shard.weight(), isLeaving.test(shard), fullest.freeBytes(),
                fullest.totalBytes());
    }

    private SurveyedTable surveyed(TableEntry table, Optional<Placement> placement) {
        if (!isOpen(table)) {
            return unknown(table, "It is detached or cannot be read, so its rows cannot be counted. Attach or drop it",
                    true);
        }
        Optional<String> job = rules.jobOn(table);
        if (job.isPresent()) {
            return unknown(table, job.get(), false);
        }
        Map<String, TableShare> shares = new HashMap<>();
        for (Shard shard : table.kind() == TableKind.NULL ? List.<Shard> of() : shards) {
            Optional<TableShare> share = surveysOf(shard).stream()
                    .map(survey -> survey.shares().get(table.uuid()))
                    .filter(Objects::nonNull)
                    .reduce(TableShare::orFuller);
            if (share.isEmpty()) {
                return unknown(table, "shard " + shard.name() + " cannot tell what it has of " + table.name() + ": "
                        + surveysOf(shard).getFirst().problems().get(table.uuid()), false);
            }
            shares.put(shard.name(), share.get());
        }
        try {
            return table.kind() == TableKind.MERGE_TREE && !DeadLetterTables.includes(table.name())
                    ? movable(table, placement, shares)
                    : new SurveyedTable(table.uuid(), table.name().toString(), movingOfOther(table, placement), shares,
                            table.kind() == TableKind.NULL || hasLeavingRows(shares) ? rules.obstacle(table, placement)
                                    : Optional.empty());
        } catch (UserException e) {
            return new SurveyedTable(table.uuid(), table.name().toString(),
                    placement.<SurveyedTable.Moving> map(it -> new SurveyedTable.OnlySlots(it, false))
                            .orElseGet(SurveyedTable.ByParts::new),
                    shares,
                    Optional.of(new RefusedTable(table.name().toString(), String.valueOf(e.getMessage()))));
        }
    }

    private boolean hasLeavingRows(Map<String, TableShare> shares) {
        return shards.stream()
                .filter(isLeaving)
                .anyMatch(shard -> shares.getOrDefault(shard.name(), TableShare.NONE).rowCount() > 0);
    }

    private static SurveyedTable unknown(TableEntry table, String why, boolean isLasting) {
        return new SurveyedTable(table.uuid(), table.name().toString(), new SurveyedTable.Unknown(why, isLasting),
                Map.of(), Optional.empty());
    }

    private static SurveyedTable.Moving movingOfOther(TableEntry table, Optional<Placement> placement) {
        if (table.kind().has(TableKind.Feature.OUTBOX)) {
            return new SurveyedTable.BySending();
        }
        return placement.<SurveyedTable.Moving> map(
                it -> new SurveyedTable.OnlySlots(it, table.kind() != TableKind.NULL))
                .orElseGet(SurveyedTable.WhenLeaving::new);
    }

    private SurveyedTable movable(TableEntry table, Optional<Placement> stored, Map<String, TableShare> shares) {
        Optional<Placement> placement = stored.map(it -> rules.withNamedKey(table, it))
                .or(() -> rules.newKeyOf(table).flatMap(key -> firstPlacement(key, shares)));
        Optional<RefusedTable> obstacle = rules.obstacle(table, placement);
        SurveyedTable.Moving moving = new SurveyedTable.ByParts();
        if (placement.isPresent()) {
            Map<String, Map<Integer, Long>> rowsBySlot = new HashMap<>();
            if (obstacle.isEmpty() && (!placement.get().isEnforced() || hasRowsWithoutSlots(placement.get(), shares))) {
                if (shares.values().stream().anyMatch(TableShare::isMutating)) {
                    // Counting reads the whole table, and the placement cannot be enforced before the end anyway.
                    return unknown(table,
                            table.name() + " has an unfinished mutation; see system.mutations in each shard", false);
                }
                countSlots(calls, shards, table.uuid(), placement.get(), watch)
                        .forEach((shard, counts) -> rowsBySlot.put(shard, counts.rowsBySlot()));
            }
            SurveyedTable.BySlots bySlots = new SurveyedTable.BySlots(placement.get(), stored.equals(placement),
                    rowsBySlot,
                    rules.strayObstacle(table));
            moving = bySlots.hasStrays() ? bySlots.unenforced() : bySlots;
        }
        return new SurveyedTable(table.uuid(), table.name().toString(), moving, shares, obstacle);
    }

    /** A merge that changes a column of the key, as a TTL does, makes strays without ending the enforcement. */
    private static boolean hasRowsWithoutSlots(Placement placement, Map<String, TableShare> shares) {
        return shares.entrySet()
                .stream()
                .anyMatch(share -> share.getValue().rowCount() > 0 && !share.getValue().isMutating()
                        && !placement.slots().contains(share.getKey()));
    }

    /** The placement that a writer would make now. A table without rows gets it from its first writer. */
    private Optional<Placement> firstPlacement(ShardingKey key, Map<String, TableShare> shares) {
        List<String> holders = shares.entrySet()
                .stream()
                .filter(share -> share.getValue().rowCount() > 0)
                .map(Map.Entry::getKey)
                .toList();
        SequencedMap<String, Integer> weights = new LinkedHashMap<>();
        shards.stream().filter(isLeaving.negate()).forEach(shard -> weights.put(shard.name(), shard.weight()));
        return switch (holders.size()) {
            case 0 -> Optional.empty();
            case 1 -> Optional.of(Placement.allOn(key.text(), holders.getFirst()));
            default -> Optional.of(Placement.spread(key.text(), weights).withEnforced(false));
        };
    }

    /** Reads the key's columns of the whole table. */
    static Map<String, SlotCounts> countSlots(WorkCalls calls, List<Shard> shards, UUID table, Placement placement,
            MoveWatch watch) {
        List<SlotCounts> answers = calls.askEach(shards.stream().map(calls::replicaOf).toList(),
                new RebalanceMessages.CountSlots(table, placement.key(), placement.slotCount()), SlotCounts.class,
                watch);
        Map<String, SlotCounts> byShard = new LinkedHashMap<>();
        shards.forEach(shard -> byShard.put(shard.name(), answers.get(byShard.size())));
        return byShard;
    }
}
