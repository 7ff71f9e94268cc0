package io.millrace.database.limit;

import io.millrace.catalog.access.QuotaResource;
import io.millrace.database.session.UserErrors;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.Statement;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Charges one statement to the quotas of its user. Owned by the statement's thread; its scans charge from theirs. */
public final class QuotaAccount {
    public static final QuotaAccount NONE = new QuotaAccount(List.of(), "", InstantSource.system(), ZoneId.of("UTC"));

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss");
    private static final List<QuotaResource> OF_READING = List.of(QuotaResource.READ_ROWS, QuotaResource.READ_BYTES,
            QuotaResource.EXECUTION_TIME);
    private static final List<QuotaResource> OF_RESULT = List.of(QuotaResource.READ_ROWS, QuotaResource.READ_BYTES,
            QuotaResource.RESULT_ROWS, QuotaResource.RESULT_BYTES, QuotaResource.EXECUTION_TIME);

    private final List<Share> shares;
    private final String user;
    private final InstantSource clock;
    private final ZoneId zone;
    private @Nullable QueryContext running;
    private boolean isFree;
    /** Only a query is failed for the size of its result. Other statements answer when their work is done, so an error would mislead. */
    private List<QuotaResource> checkedWithResult = List.of();

    /** @param key empty if the client should have sent one */
    record Share(QuotaCounters counters, Optional<String> key) {}

    QuotaAccount(List<Share> shares, String user, InstantSource clock, ZoneId zone) {
        this.shares = shares;
        this.user = user;
        this.clock = clock;
        this.zone = zone;
    }

    /**
     * Counts the statement, and from now on what it reads.
     *
     * @throws UserException QUOTA_EXCEEDED (201), QUOTA_REQUIRES_CLIENT_KEY (496)
     */
    public void begin(Statement statement, QueryContext context) {
        isFree = shares.isEmpty() || Exemptions.isFreeOfQuotas(statement, context.settings());
        if (isFree) {
            return;
        }
        shares.stream().filter(share -> share.key().isEmpty()).findFirst().ifPresent(share -> {
            throw new UserException(ErrorCode.QUOTA_REQUIRES_CLIENT_KEY, "Quota `" + share.counters().quota().name()
                    + "` (for user " + user + ") requires a client supplied key. Send it as quota_key");
        });
        Map<QuotaResource, Long> amounts = new EnumMap<>(Map.of(QuotaResource.QUERIES, 1L));
        List<QuotaResource> checked = new ArrayList<>(
                List.of(QuotaResource.QUERIES, QuotaResource.ERRORS, QuotaResource.EXECUTION_TIME));
        if (statement instanceof Statement.SelectStatement) {
            amounts.put(QuotaResource.QUERY_SELECTS, 1L);
            checked.addFirst(QuotaResource.QUERY_SELECTS);
            checked.addAll(OF_RESULT);
            checkedWithResult = OF_RESULT;
        } else if (statement instanceof Statement.Insert) {
            amounts.put(QuotaResource.QUERY_INSERTS, 1L);
            checked.addFirst(QuotaResource.QUERY_INSERTS);
        }
        if (writesRows(statement)) {
            checked.add(QuotaResource.WRITTEN_BYTES);
        }
        require(charge(amounts, checked, 0));
        running = context;
        // What a client sends is not cut off between a table and its views, and a backup reads no rows.
        boolean countsReads = !(statement instanceof Statement.AboutBackups
                || (statement instanceof Statement.Insert insert
                        && insert.source() instanceof Statement.InsertSource.InlineData));
        if (countsReads) {
            context.usage()
                    .followReads((rows, bytes) -> charge(
                            Map.of(QuotaResource.READ_ROWS, rows, QuotaResource.READ_BYTES, bytes), OF_READING,
                            context.elapsedNs()).ifPresent(context.allowance()::stop));
        }
    }

    private static boolean writesRows(Statement statement) {
        return switch (statement) {
            case DdlStatement.CreateTable create -> create.as() instanceof DdlStatement.CreateSource.OfQuery;
            case DdlStatement.CreateMaterializedView view -> view.populate();
            default -> statement instanceof Statement.Insert;
        };
    }

    /** Before a block goes to the client. @throws UserException QUOTA_EXCEEDED (201) */
    public void addResult(long rows, long bytes) {
        if (running != null) {
            require(charge(Map.of(QuotaResource.RESULT_ROWS, rows, QuotaResource.RESULT_BYTES, bytes),
                    checkedWithResult, running.elapsedNs()));
        }
    }

    /** Called once, also if it never began. */
    public void end(long writtenBytes, @Nullable Throwable failure) {
        if (running != null) {
            var _ = charge(Map.of(QuotaResource.EXECUTION_TIME, running.elapsedNs(), QuotaResource.WRITTEN_BYTES,
                    Math.max(writtenBytes, running.usage().writtenBytes())), List.of(), 0);
        }
        if (failure != null && !isFree && UserErrors.of(failure).code() != ErrorCode.QUOTA_EXCEEDED) {
            var _ = charge(Map.of(QuotaResource.ERRORS, 1L), List.of(), 0);
        }
    }

    private static void require(Optional<UserException> refusal) {
        if (refusal.isPresent()) {
            throw refusal.get();
        }
    }

    /** Charges all quotas. @return the error for the first that is exceeded */
    private Optional<UserException> charge(Map<QuotaResource, Long> amounts, List<QuotaResource> checked,
            long runningNs) {
        Optional<UserException> first = Optional.empty();
        for (Share share : shares) {
            Optional<QuotaCounters.Excess> excess = share.key()
                    .flatMap(key -> share.counters().add(key, amounts, checked, runningNs, clock.instant()));
            first = first.or(() -> excess.map(over -> refusal(share.counters().quota().name(), over)));
        }
        return first;
    }

    private UserException refusal(String quota, QuotaCounters.Excess over) {
        QuotaResource resource = over.resource();
        return new UserException(ErrorCode.QUOTA_EXCEEDED,
                "Quota for user `" + user + "` for " + over.interval().length().toSeconds() + "s has been exceeded: "
                        + resource.text() + " = " + resource.text(over.used()) + "/" + resource.text(over.max())
                        + ". Interval will end at " + TIME.format(over.interval().end().atZone(zone))
                        + ". Name of quota template: `" + quota + "`");
    }
}
