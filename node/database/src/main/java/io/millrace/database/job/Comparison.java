package io.millrace.database.job;

import io.millrace.catalog.definition.CatalogColumn;
import io.millrace.catalog.definition.EngineArguments;
import io.millrace.catalog.definition.MergeVariant;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.log.PartFact;
import io.millrace.coordination.log.SourceRange;
import io.millrace.database.table.definition.ForwardingResolver;
import io.millrace.database.table.mergetree.MergeTreeDefinition;
import io.millrace.database.table.mergetree.MergeTreeSource;
import io.millrace.ingest.source.TopicIds;
import io.millrace.sql.function.Takes;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.SqlText;
import io.millrace.sql.syntax.SyntaxTrees;
import io.millrace.sql.table.TableResolver;
import io.millrace.sql.table.TableSource;
import io.millrace.storage.table.PartSnapshot;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import io.millrace.values.type.decimal.DecimalType;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Takes the {@link Totals} of a table and its shadow on this node, and judges those of all shards. Used by the job's thread. */
record Comparison(JobServices shared, JobScene scene) {
    /** TTL works on both tables at its own pace, so rows that expire this soon are not counted. */
    private static final Duration EXPIRY_MARGIN = Duration.ofMinutes(10);
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(5);
    private static final int MOST_SHOWN = 5;
    private static final Pattern ADDITIVE = Pattern
            .compile("(Simple)?AggregateFunction\\((count(, .*)?|sum, (U?Int\\d+|Decimal.*))\\)");

    private static final TotalQuery ROWS = new TotalQuery("the number of rows", Totals.Kind.SUM, "count()");

    /**
     * For a rebuild, it also waits until the other live replicas have the shadow's parts.
     *
     * @param isReplaced whether the shadow takes the place of this part
     */
    Totals take(TableEntry table, Predicate<PartFact> isReplaced) {
        TableEntry shadow = scene.shadowOf(table);
        String name = JobProposal.nameOf(table, scene.catalog()).toString();
        shared.tables().catchUp(table);
        shared.tables().catchUp(shadow);
        if (scene.job().kind() == Job.Kind.REBUILD) {
            awaitPeers(shadow);
            new DetachedPartsCheck(shared).requireNone(table, scene.catalog()); // this shard may have been down at the start
        }
        MergeTreeSource old = shared.mergeTree(table);
        MergeTreeSource next = shared.mergeTree(shadow);
        List<TotalQuery> questions = scene.job().terms().compares() ? questions(table, shadow, next.meaning())
                : List.of();
        Instant until = shared.node().clock().instant().plus(EXPIRY_MARGIN);
        try (PartSnapshot all = old.replica().storage().snapshot();
                PartSnapshot before = all.only(part -> isReplaced.test(part.fact()));
                PartSnapshot after = next.replica().storage().snapshot()) {
            Function<Boolean, List<Totals.Measure>> measuring = isFinal -> measures(questions, old.limitedTo(before),
                    next.limitedTo(after), isFinal, unexpired(table, until, false));
            // Merges change a sum only if it overflows, and an earliest time only if they drop rows of zeros.
            boolean isOfSums = scene.job().kind() == Job.Kind.REPROCESS && !questions.contains(ROWS);
            List<Totals.Measure> quick = measuring.apply(!isOfSums);
            List<Totals.Measure> measures = isOfSums && quick.stream().anyMatch(Totals.Measure::hasShrunk)
                    ? measuring.apply(true)
                    : quick;
            if (scene.job().kind() == Job.Kind.REBUILD) {
                return new Totals(table.uuid(), name, measures, List.of(), List.of());
            }
            Set<String> filled = partitionsOf(after);
            List<Totals.Measure> groups = measures(questions.isEmpty() ? List.of() : aboutGroups(table),
                    old.limitedTo(before), next.limitedTo(after), true, unexpired(table, until, true));
            List<Totals.Measure> rollUps = measures(questions.isEmpty() ? List.of()
                    : new RollUpQuestions(shared.tables().services().contexts()).of(table, old), old.limitedTo(before),
                    next.limitedTo(after), true, unexpired(table, until, false));
            return new Totals(table.uuid(), name,
                    Stream.of(measures.stream(), rollUps.stream(), groups.stream(), offsets(before))
                            .flatMap(each -> each)
                            .toList(),
                    partitionsOf(before).stream().filter(partition -> !filled.contains(partition)).toList(),
                    List.copyOf(filled));
        }
    }

    private List<Totals.Measure> measures(List<TotalQuery> questions, MergeTreeSource table, MergeTreeSource shadow,
            boolean isFinal, String where) {
        List<Double> before = answers(questions, table, isFinal, where);
        List<Double> after = answers(questions, shadow, isFinal, where);
        return IntStream.range(0, questions.size())
                .mapToObj(i -> new Totals.Measure(questions.get(i).name(), questions.get(i).kind(), before.get(i),
                        after.get(i)))
                .toList();
    }

    /** The source of rows that a TTL rolls up is the most likely to be gone. Only the coarsest groups outlast all rules. */
    private static List<TotalQuery> aboutGroups(TableEntry table) {
        return table.storage()
                .ttl()
                .stream()
                .map(DdlStatement.TtlElement::groupBy)
                .filter(keys -> !keys.isEmpty())
                .min(Comparator.comparingInt(List::size))
                .stream()
                .map(keys -> new TotalQuery("the number of groups of its TTL", Totals.Kind.SUM,
                        keys.stream().map(SqlText::format).collect(Collectors.joining(", ", "uniqExact(", ")"))))
                .toList();
    }

    /** A replica answers no query of the new table until it has its parts. */
    private void awaitPeers(TableEntry shadow) {
        try {
            shared.mergesOf(shadow).drops().awaitReplicas(true, PEER_TIMEOUT);
        } catch (UserException e) {
            throw new RetriableException("other replicas are still fetching the new table", e);
        }
    }

    private static Set<String> partitionsOf(PartSnapshot parts) {
        return parts.parts()
                .stream()
                .map(part -> part.fact().tablePartition())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** A part knows the messages that it was made of. */
    private Stream<Totals.Measure> offsets(PartSnapshot before) {
        List<SourceRange> ranges = before.parts()
                .stream()
                .flatMap(part -> part.fact().sourceRanges().stream())
                .toList();
        return scene.job()
                .progress()
                .shares()
                .values()
                .stream()
                .flatMap(share -> share.cursors().stream())
                .flatMap(cursor -> ranges.stream()
                        .filter(cursor::isOf)
                        .map(range -> new Totals.Measure(
                                "the first offset of " + range.topic() + "-" + range.topicPartition(),
                                Totals.Kind.FIRST_OFFSET, range.firstOffset(),
                                TopicIds.areOfTwo(range.topicId(), cursor.topicId()) ? Totals.NO_ROWS : cursor.first()))
                        .filter(Totals.Measure::hasShrunk)
                        .min(Comparator.comparingDouble(Totals.Measure::before))
                        .stream());
    }

    /** Only what merges leave as it is. Totals are better than rows, whose number changes with the key or the shard. */
    private static List<TotalQuery> questions(TableEntry table, TableEntry shadow, MergeTreeDefinition keys) {
        Map<String, TotalQuery> totals = exactTotals(table, shadow, keys);
        List<TotalQuery> questions = new ArrayList<>(totals.isEmpty() ? List.of(ROWS) : List.of());
        for (CatalogColumn column : comparable(table, shadow)) {
            if (isKey(column, keys) && Takes.TIME.test(column.type())) {
                questions.add(new TotalQuery("the earliest " + column.name(), Totals.Kind.FIRST_TIME,
                        "if(count() = 0, " + Totals.NO_ROWS + ", toFloat64(toDateTime64(min("
                                + SqlText.quotedIdentifier(column.name()) + "), 0, 'UTC')))"));
            } else if (totals.containsKey(column.name())) {
                questions.add(totals.get(column.name()));
            }
        }
        return questions;
    }

    /** By column, the totals that do not depend on the order of merges. Sums of floats do. */
    static Map<String, TotalQuery> exactTotals(TableEntry table, TableEntry shadow, MergeTreeDefinition keys) {
        EngineArguments engine = EngineArguments.of(shadow.engine().orElseThrow());
        Map<String, TotalQuery> totals = new HashMap<>();
        for (CatalogColumn column : comparable(table, shadow)) {
            String name = SqlText.quotedIdentifier(column.name());
            String type = column.declaredType().text();
            boolean isSummed = engine.variant() == MergeVariant.SUMMING && !isKey(column, keys)
                    && (engine.ofVariant().isEmpty() || SyntaxTrees.mentions(engine.ofVariant(), column.name()));
            if (isSummed && (Takes.INTEGER.test(column.type()) || column.type() instanceof DecimalType)) {
                totals.put(column.name(),
                        new TotalQuery("the sum of " + column.name(), Totals.Kind.SUM, "sum(" + name + ")"));
            } else if (engine.variant() == MergeVariant.AGGREGATING && ADDITIVE.matcher(type).matches()) {
                totals.put(column.name(), new TotalQuery("the total of " + column.name(), Totals.Kind.SUM,
                        (type.startsWith("Simple") ? "sum(" : type.contains("(count") ? "countMerge(" : "sumMerge(")
                                + name + ")"));
            }
        }
        return totals;
    }

    private static List<CatalogColumn> comparable(TableEntry table, TableEntry shadow) {
        return shadow.columns()
                .stream()
                .filter(column -> column.isStored() && !shadow.retypedSince(table).contains(column))
                .toList();
    }

    private static boolean isKey(CatalogColumn column, MergeTreeDefinition keys) {
        return SyntaxTrees.mentions(List.of(keys.sortingKey(), keys.partitionKey()), column.name());
    }

    /** @param withGroups whether to keep the rows that a TTL only rolls up */
    private static String unexpired(TableEntry table, Instant until, boolean withGroups) {
        String rules = table.storage()
                .ttl()
                .stream()
                .filter(rule -> rule.destination() == null && (rule.groupBy().isEmpty() || !withGroups))
                .map(rule -> "((" + SqlText.format(rule.expression()) + ") > toDateTime(" + until.getEpochSecond() + ")"
                        + (rule.where() == null ? "" : " OR NOT ifNull(" + SqlText.format(rule.where()) + ", 0)") + ")")
                .collect(Collectors.joining(" AND "));
        return rules.isEmpty() ? "" : " WHERE " + rules;
    }

    private List<Double> answers(List<TotalQuery> questions, MergeTreeSource parts, boolean isFinal, String where) {
        if (questions.isEmpty()) {
            return List.of();
        }
        String sql = questions.stream()
                .map(question -> "toString(" + question.sql() + ")")
                .collect(Collectors.joining(", ", "SELECT ", " FROM t"))
                + (isFinal && parts.supportsFinal() ? " FINAL" : "") + where + " SETTINGS apply_mutations_on_fly = 1";
        return shared.ask(sql, new OneTable(parts, shared.tables())).getFirst().stream().map(Double::valueOf).toList();
    }

    /** A shadow has no name that a query could use. */
    private record OneTable(TableSource source, TableResolver tables) implements ForwardingResolver {
        @Override
        public Optional<TableSource> table(String database, String name) {
            return Optional.of(source);
        }
    }

    /** @throws UserException INCORRECT_DATA (117) with the differences */
    void judge() {
        boolean isReprocessing = scene.job().kind() == Job.Kind.REPROCESS;
        List<String> found = Totals.differences(
                scene.job().progress().totals().values().stream().flatMap(List::stream).toList(), isReprocessing);
        if (!found.isEmpty() && scene.job().terms().compares()) {
            throw new UserException(ErrorCode.INCORRECT_DATA, (isReprocessing
                    ? "The source may no longer have all rows, or another writer has added some: "
                    : "The new key or engine changes the rows that FINAL shows: ")
                    + String.join("; ", found.subList(0, Math.min(MOST_SHOWN, found.size())))
                    + ". If that is intended, set " + QuerySettings.COMPARE_BEFORE_SWAP + " = 0");
        }
    }
}
