package io.millrace.storage.zkrecovery;

import io.millrace.coordination.ledger.LedgerState;
import io.millrace.coordination.log.CommitScope;
import io.millrace.coordination.log.LogEntry;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.SourceRange;
import io.millrace.storage.journal.Intent;
import io.millrace.storage.journal.LedgerStates;
import io.millrace.storage.journal.ReplicaReport;
import io.millrace.storage.replica.ReplicaChanges;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All that is known of the transaction with one token. Filled and judged by the planner's thread. */
final class KnownCommit {

    /** @param index empty if it is not known */
    record Entry(LogBase log, LogEntry entry, OptionalLong index) {

        List<PartFact> newParts() {
            return newPartsOf(entry);
        }

        boolean isOnDisks() {
            return newParts().stream().allMatch(log::isOnSomeDisk);
        }
    }

    private final String token;
    /** The entries that their bases have applied. */
    private final List<Entry> applied = new ArrayList<>();
    /** The entries that their bases have certainly not applied. Old entries may be in neither list. */
    private final List<Entry> missing = new ArrayList<>();
    private final List<Intent> intents = new ArrayList<>();
    private final SortedMap<String, LedgerStep> steps = new TreeMap<>();
    private int logCount;
    private boolean isLogged;
    private boolean isForked;

    /** One for each token. A transaction without entries and ledgers gets a made-up one. */
    static List<KnownCommit> allOf(HistorySides sides, SortedMap<LogId, LogBase> bases,
            Map<String, LedgerState> floor) {
        Map<String, KnownCommit> all = new LinkedHashMap<>();
        for (LogBase log : bases.values()) {
            log.known().entries().forEach((index, entry) -> {
                KnownCommit commit = all.computeIfAbsent(entry.token(), KnownCommit::new);
                commit.isForked = !sides.isKept(log.node()) && (commit.isForked || !commit.isLogged);
                commit.isLogged = true;
                commit.tell(entry);
                (index <= log.index() ? commit.applied : commit.missing)
                        .add(new Entry(log, entry, OptionalLong.of(index)));
            });
        }
        for (DiskEvidence writer : sides.kept()) {
            Map<String, List<Intent>> byToken = new LinkedHashMap<>();
            writer.report()
                    .intents()
                    .forEach(intent -> byToken
                            .computeIfAbsent(tokenOf(intent).orElseGet(() -> writer.node() + "/" + byToken.size()),
                                    _ -> new ArrayList<>())
                            .add(intent));
            byToken.forEach((token, tries) -> {
                // A try is repeated only when the one before is known not to be applied.
                List<Intent> counted = tries.stream().anyMatch(Intent::isApplied)
                        ? tries.stream().filter(Intent::isApplied).toList()
                        : List.of(tries.getLast());
                counted.forEach(intent -> all.computeIfAbsent(token, KnownCommit::new)
                        .add(intent, writer.node(), bases, floor));
            });
        }
        bases.values().forEach(log -> addPrepared(log, all));
        return List.copyOf(all.values());
    }

    private KnownCommit(String token) {
        this.token = token;
    }

    static List<PartFact> newPartsOf(LogEntry entry) {
        return switch (entry) {
            case LogEntry.PartsAdded added -> added.parts();
            case LogEntry.PartsReplaced replaced -> replaced.results();
            case LogEntry.PartsDropped _,LogEntry.PartLost _,LogEntry.SwapMark _,LogEntry.MutationChanged _,LogEntry.SchemaChanged _ ->
                List.of();
        };
    }

    private static Optional<String> tokenOf(Intent intent) {
        return Stream
                .concat(intent.entries().stream().map(each -> each.entry().token()),
                        intent.ledgers().values().stream().map(LedgerState::token))
                .findFirst();
    }

    private void tell(LogEntry entry) {
        LedgerStep.of(entry).forEach(step -> steps.put(step.ledger(), step));
        if (entry instanceof LogEntry.PartsAdded added) {
            logCount = Math.max(logCount, added.scope().logCount());
        }
        if (isMove()) {
            logCount = 2;
        }
    }

    private void add(Intent intent, String writer, Map<LogId, LogBase> bases, Map<String, LedgerState> floor) {
        intents.add(intent);
        isForked = false;
        List<Intent.Entry> entries = intent.entries();
        entries.forEach(each -> tell(each.entry()));
        intent.ledgers().forEach((path, state) -> {
            LedgerStep told = steps.get(path);
            steps.put(path,
                    new LedgerStep(path, told == null ? state.counters().consumed() : told.consumedBefore(), state));
        });
        Map<LogBase, Set<Object>> logged = new HashMap<>();
        for (Intent.Entry each : entries) {
            LogBase log = bases.get(new LogId(each.path(), each.incarnation()));
            if (log != null && !logged.computeIfAbsent(log, _ -> entriesIn(log)).contains(identityOf(each.entry()))) {
                Entry entry = new Entry(log, each.entry(), each.index());
                if (entry.newParts().stream().anyMatch(part -> log.partSet().containsKey(part.partId()))) {
                    isLogged = true; // the base has cloned past it, or has trimmed it
                    applied.add(entry);
                } else if (isUnreached(entry, writer, intent.atMs(), floor)) {
                    missing.add(entry);
                }
            }
        }
    }

    /** Distinguishes the entries of one commit in one log, whether their parts have block numbers yet or not. */
    private static Object identityOf(LogEntry entry) {
        return entry instanceof LogEntry.PartsAdded added ? added.parts().stream().map(PartFact::partId).toList()
                : entry;
    }

    private Set<Object> entriesIn(LogBase log) {
        return Stream.concat(applied.stream(), missing.stream())
                .filter(each -> each.log().id().equals(log.id()))
                .map(each -> identityOf(each.entry()))
                .collect(Collectors.toSet());
    }

    private boolean isUnreached(Entry entry, String writer, long sentAtMs, Map<String, LedgerState> floor) {
        LogBase log = entry.log();
        if (entry.index().isPresent()) {
            return log.known().covers(entry.index().getAsLong() - 1, log.index());
        }
        if (entry.newParts().isEmpty()) {
            return log.hasNotReached(writer, sentAtMs);
        }
        return entry.newParts().stream().anyMatch(part -> log.hasNotReached(part.partId()))
                || (isAbove(floor) && log.isAccountedFor());
    }

    /** Where no intent lists the entries of a commit, they are derived from the parts that are prepared with its token. */
    private static void addPrepared(LogBase log, Map<String, KnownCommit> all) {
        log.preparedEntries().forEach((token, entries) -> {
            KnownCommit commit = all.computeIfAbsent(token, KnownCommit::new);
            if (commit.isOnlyPrepared() || commit.lacksLogs()) {
                CommitScope scope = commit.scope();
                entries.forEach(entry -> commit.missing.add(new Entry(log, entry.with(scope), OptionalLong.empty())));
            }
        });
    }

    /** Whether it moves rows from one shard to another. */
    boolean isMove() {
        return token.startsWith(ReplicaChanges.MOVE_TOKEN_PREFIX);
    }

    /** Whether prepared parts are the only evidence of the commit. Most such blocks were never sent. */
    boolean isOnlyPrepared() {
        return !isLogged && intents.isEmpty();
    }

    /** The source ranges of the parts that it adds. */
    Stream<SourceRange> sourceRanges() {
        return entries().flatMap(each -> each.newParts().stream()).flatMap(part -> part.sourceRanges().stream());
    }

    /** Gives a block that is only prepared the steps that it must have made. */
    void assume(List<LedgerStep> made) {
        made.forEach(step -> steps.put(step.ledger(), step));
    }

    /** The most informative scope among its entries. */
    private CommitScope scope() {
        return entries().flatMap(
                each -> each.entry() instanceof LogEntry.PartsAdded added ? Stream.of(added.scope()) : Stream.empty())
                .max(Comparator.comparingInt(scope -> scope.positions().size()))
                .orElse(CommitScope.UNTOLD);
    }

    /** Whether no intent lists its entries, and it has written more logs than are known to have it. */
    boolean lacksLogs() {
        return intents.isEmpty() && entries().map(each -> each.log().id()).distinct().count() < logCount;
    }

    /** Writers that lost its intent, with power or with their disk, before they applied its entry. Empty for a block from Kafka. */
    Stream<String> writersWithoutIntent() {
        return applied.stream()
                .filter(_ -> intents.isEmpty() && steps.isEmpty())
                .flatMap(each -> each.log().agreeing().stream().filter(disk -> {
                    ReplicaReport own = each.log().replicaOn(disk);
                    return own.replica().equals(each.entry().replica())
                            && own.appliedIndex() < each.index().orElseThrow();
                }))
                .map(DiskEvidence::node);
    }

    /** Whether no disk can have trimmed it. */
    boolean isAbove(Map<String, LedgerState> floor) {
        return !steps.isEmpty() && steps.values().stream().allMatch(step -> {
            LedgerState trimmed = floor.get(step.ledger());
            return trimmed == null
                    || (trimmed.epoch() <= step.after().epoch()
                            && LedgerStates.ORDER.compare(trimmed, step.after()) < 0)
                    || trimmed.counters().consumed() <= step.consumedBefore();
        });
    }

    String token() {
        return token;
    }

    List<Entry> applied() {
        return applied;
    }

    List<Entry> missing() {
        return missing;
    }

    Stream<Entry> entries() {
        return Stream.concat(applied.stream(), missing.stream());
    }

    List<Intent> intents() {
        return intents;
    }

    Collection<LedgerStep> steps() {
        return steps.values();
    }

    /** Whether a log tail, a part set or ZooKeeper has it, or its writer got a confirmation. */
    boolean isCertain() {
        return isLogged || intents.stream().anyMatch(Intent::isApplied);
    }

    /** Whether a base has another entry in the place that ZooKeeper once gave to one of its drops or mutations. */
    boolean isDisplaced() {
        return missing.stream()
                .anyMatch(each -> each.newParts().isEmpty() && each.index().isPresent()
                        && each.log().known().entries().containsKey(each.index().getAsLong())
                        && each.log().indexesOf(token).isEmpty());
    }

    /** Whether only logs of the abandoned history have it. */
    boolean isForked() {
        return isForked;
    }

    /** By its writer's clock; 0 without an intent. */
    long sentAtMs() {
        return intents.isEmpty() ? 0 : intents.getFirst().atMs();
    }
}
