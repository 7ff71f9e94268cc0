package io.millrace.pipelines.mirror;

import io.millrace.catalog.definition.Catalog;
import io.millrace.catalog.definition.TableEntry;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.table.iceberg.IcebergSetting;
import io.millrace.database.table.mirror.MirrorTables;
import io.millrace.ingest.settings.MirrorLakeSettings;
import io.millrace.pipelines.naming.LakeRequest;
import io.millrace.sql.syntax.Literal;
import io.millrace.sql.syntax.Setting;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Gives each mirror of a database with a lake an Iceberg table and its view, and replaces them when the mirror gets another key. It decides each
 * statement from the catalog alone, so any node goes on after a crash. Used once, by one thread.
 *
 * @param topics the Kafka table that has the database's settings
 * @param status the view with whose definer's rights the statements run
 */
record LakeFollower(MirrorNode node, TableEntry topics, TableEntry status) {
    /** A lake that does not answer must not keep new topics from getting their tables. */
    private static final Duration LONGEST_RUN = Duration.ofSeconds(10);
    /** The view is dropped, the table replaced, and the view created. */
    private static final int MOST_STATEMENTS = 3;

    /** Returns the error for each topic whose mirror lacks its Iceberg table or view. */
    Map<String, String> run() {
        MirrorLakeSettings settings = MirrorLakeSettings.parse(name -> MirrorTables.setting(topics, name).orElse(""));
        Map<String, String> problems = new TreeMap<>();
        if (settings.place().isEmpty()) {
            return problems;
        }
        Deadline deadline = Deadline.after(node.context().ticker(), LONGEST_RUN);
        for (MirrorTables mirror : MirrorTables.all(node.catalog().get())
                .filter(each -> each.queue().database().equals(topics.database()))
                .toList()) {
            try {
                for (int count = 0; count < MOST_STATEMENTS && !deadline.isPassed()
                        && advance(mirror.queue().uuid(), settings); count++) {
                    node.context().failpoints().reach(MirrorFailpoints.AFTER_LAKE_STATEMENT);
                }
            } catch (UserException | RetriableException e) {
                if (Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                problems.put(mirror.topic(), e.getMessage() + adviceFor(e, settings));
            }
        }
        return problems;
    }

    /** The error for a directory on several nodes names a setting of the Iceberg table, which the user of a mirror does not write. */
    private String adviceFor(RuntimeException failure, MirrorLakeSettings settings) {
        return failure instanceof UserException refusal && refusal.code() == ErrorCode.SUPPORT_IS_DISABLED
                && !settings.hasSharedDirectory() && lakeOf(settings).isDirectory()
                        ? ". For a mirror, give " + MirrorLakeSettings.PLACE + " a URL in S3, or run ALTER TABLE "
                                + SqlText.name(topics.name()) + " MODIFY SETTING " + MirrorLakeSettings.SHARED_DIRECTORY
                                + " = 1"
                        : "";
    }

    /** Returns false if there is nothing to do now. A mirror that is changing its table is left alone. */
    private boolean advance(UUID queue, MirrorLakeSettings settings) {
        Catalog seen = node.catalog().get();
        Optional<MirrorTables> mirror = seen.byUuid(queue)
                .filter(table -> MirrorState.of(table).plan() == null)
                .flatMap(table -> MirrorTables.of(table, seen));
        Optional<String> statement = mirror
                .flatMap(found -> new LakeDesign(found, seen, lakeOf(settings), settings.intervalSeconds())
                        .nextStatement());
        statement.ifPresent(_ -> node.context().failpoints().reach(MirrorFailpoints.BEFORE_LAKE_STATEMENT));
        statement.ifPresent(sql -> node.asDefinerOf(status)
                .runIf(now -> Stream
                        .of(topics.name(), mirror.orElseThrow().local().name(), mirror.orElseThrow().lakeName(),
                                mirror.orElseThrow().lakeViewName())
                        .allMatch(name -> now.entry(name)
                                .map(TableEntry::create)
                                .equals(seen.entry(name).map(TableEntry::create))),
                        sql));
        return statement.isPresent();
    }

    /** The statement that uses a collection checks the right to do so, and says if it is missing. */
    private LakeRequest lakeOf(MirrorLakeSettings settings) {
        String place = settings.place();
        List<Setting> given = settings.hasSharedDirectory()
                ? List.of(new Setting(IcebergSetting.ICEBERG_SHARED_DIRECTORY.key(),
                        new Literal.IntegerLiteral(BigInteger.ONE)))
                : List.of();
        return new LakeRequest(place, given, Optional.ofNullable(node.tables().collections().get(place))
                .map(collection -> collection.entries().keySet())
                .orElse(Set.of()), false);
    }
}
