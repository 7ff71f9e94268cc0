package io.millrace.server.initial;

import io.millrace.api.configfile.ConfigException;
import io.millrace.catalog.definition.Catalog;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ephemeral.Hold;
import io.millrace.coordination.ephemeral.HoldState;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.failure.UnknownOutcomeException;
import io.millrace.coordination.fence.StoredValue;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.znode.Versioned;
import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.QueryService;
import io.millrace.database.session.Session;
import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.Statement;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the steps in {@code package-info}. Used by the thread {@code startup}. */
public final class FirstStart {
    private static final Logger LOG = LoggerFactory.getLogger(FirstStart.class);
    private static final String LEASE = "initial-statements";

    private final String node;
    private final StoredValue<InitialProgress> stored;
    private final Leases leases;
    private final DdlLog log;
    private final LongSupplier appliedIndex;
    private final QueryService queries;

    /** @param appliedIndex up to which statement of the DDL log this node has applied them */
    public FirstStart(WriterFence fence, Leases leases, DdlLog log, LongSupplier appliedIndex,
            QueryService queries) {
        this.node = fence.node();
        this.stored = new StoredValue<>(fence, InitialProgress.PATH, InitialProgress.CODEC);
        this.leases = leases;
        this.log = log;
        this.appliedIndex = appliedIndex;
        this.queries = queries;
    }

    /**
     * Returns when all statements were run, here or elsewhere, or none is to be run.
     *
     * @throws RetriableException not yet, for the reason in its message; call again
     * @throws ConfigException    a statement cannot be run
     */
    public void run(List<InitialStatement> statements) {
        if (statements.isEmpty()) {
            return;
        }
        // Read the log first: a node that appends initial statements has created the znode before. Step 1
        boolean hasStatements = log.lastIndex().isPresent();
        Optional<Versioned<InitialProgress>> progress = stored.readVersioned();
        if (progress.isPresent() && progress.get().value().isComplete()) {
            return;
        }
        if (progress.isEmpty() && hasStatements) {
            LOG.info("The statements of {} are not run: this is not the cluster's first start",
                    statements.getFirst().file());
            return;
        }
        // step 2
        try (Hold lease = leases.contend(LEASE, node)) {
            if (lease.state() != HoldState.HELD) {
                throw new RetriableException(leases.holder(LEASE).orElse("another node") + " is running them");
            }
            requireCaughtUp();
            runRest(statements);
        }
    }

    /** Catch up with what another node has run before continuing its work. */
    private void requireCaughtUp() {
        OptionalLong last = log.lastIndex();
        if (last.isPresent() && appliedIndex.getAsLong() < last.getAsLong()) {
            throw new RetriableException("this node has not applied the whole DDL log yet");
        }
    }

    private void runRest(List<InitialStatement> statements) {
        if (stored.readVersioned().isEmpty()) {
            write(Optional.empty(), InitialProgress.NONE); // step 3
        }
        Session session = new Session(Catalog.DEFAULT_DATABASE);
        String file = "";
        boolean isRunBefore = true;
        for (int i = 0; i < statements.size(); i++) {
            InitialStatement statement = statements.get(i);
            if (!statement.file().equals(file)) {
                file = statement.file();
                session.end();
                session = new Session(Catalog.DEFAULT_DATABASE);
            }
            Versioned<InitialProgress> progress = stored.readVersioned()
                    .orElseThrow(() -> new RetriableException(InitialProgress.PATH + " was deleted"));
            if (progress.value().isComplete()) {
                return;
            }
            List<String> hashes = progress.value().hashes();
            isRunBefore &= i < hashes.size() && hashes.get(i).equals(statement.hash());
            if (isRunBefore) {
                if (isOfSession(statement)) {
                    execute(statement, session);
                }
                continue;
            }
            LOG.info("Running {}", statement);
            execute(statement, session); // step 4
            write(Optional.of(progress), progress.value().with(i, statement.hash())); // step 5
        }
        session.end();
        Versioned<InitialProgress> last = stored.readVersioned()
                .orElseThrow(() -> new RetriableException(InitialProgress.PATH + " was deleted"));
        write(Optional.of(last), last.value().complete()); // step 6
        LOG.info("All {} initial statements have run", statements.size());
    }

    private void write(Optional<Versioned<InitialProgress>> before, InitialProgress next) {
        try {
            if (!stored.replace(before, next, List::of)) {
                throw new RetriableException("another node has written " + InitialProgress.PATH);
            }
        } catch (UnknownOutcomeException e) {
            throw new RetriableException(InitialProgress.PATH + " may have been written", e);
        }
    }

    /** USE and SET count for what follows them in their file, also when that is run later. */
    private static boolean isOfSession(InitialStatement statement) {
        Statement parsed = SqlParser.parse(statement.text().getBytes(StandardCharsets.UTF_8), Map.of()).statement();
        return parsed instanceof Statement.Use || parsed instanceof Statement.SetSettings;
    }

    private void execute(InitialStatement statement, Session session) {
        byte[] text = statement.text().getBytes(StandardCharsets.UTF_8);
        // Not as the user default: it may be missing or read-only, and a profile or policy TO ALL would hold for the rest of the script.
        QueryRequest request = new QueryRequest(UUID.randomUUID().toString(), session, Principal.NODE,
                new ByteArrayInputStream(text),
                SettingValues.DEFAULTS.with(QuerySettings.INSERT_DEDUPLICATION_TOKEN,
                        LEASE + "-" + statement.file() + "-" + statement.number() + "-" + statement.hash()),
                Map.of());
        try (QueryResult result = queries.execute(request)) {
            if (result instanceof QueryResult.Rows rows) {
                while (rows.next() != null) {
                    // the rows are discarded; a query is run only for its errors
                }
            }
        } catch (UserException e) {
            if (e.code() == ErrorCode.TIMEOUT_EXCEEDED) {
                LOG.warn("{} is logged, and not every node has run it yet: {}", statement, e.getMessage());
                return;
            }
            if (isPassing(e.code())) {
                throw new RetriableException(statement + ": " + e.getMessage(), e);
            }
            throw new ConfigException("Initialization failed at " + statement + ": " + e.describe()
                    + " Correct it and start again; earlier statements are not repeated", e);
        }
    }

    private static boolean isPassing(ErrorCode code) {
        return code == ErrorCode.KEEPER_EXCEPTION || code == ErrorCode.TABLE_IS_READ_ONLY
                || code == ErrorCode.UNKNOWN_STATUS_OF_INSERT || code == ErrorCode.ABORTED
                || code == ErrorCode.NOT_ENOUGH_SPACE || code == ErrorCode.ROCKSDB_ERROR;
    }
}
