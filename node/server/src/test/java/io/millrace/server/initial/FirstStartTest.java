package io.millrace.server.initial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.configfile.ConfigException;
import io.millrace.api.configfile.ConfigFiles;
import io.millrace.catalog.access.Directory;
import io.millrace.catalog.access.Resolution;
import io.millrace.catalog.definer.SecurityClauses;
import io.millrace.coordination.ddl.DdlLog;
import io.millrace.coordination.ddl.LoggedStatement;
import io.millrace.coordination.ephemeral.Ephemerals;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.WriterFence;
import io.millrace.coordination.lease.Leases;
import io.millrace.coordination.memory.ManualTicker;
import io.millrace.coordination.memory.MemoryZnodes;
import io.millrace.coordination.memory.MemoryZooKeeper;
import io.millrace.coordination.memory.Transit;
import io.millrace.coordination.memory.ZnodeCall;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.session.QueryProgress;
import io.millrace.database.session.QueryRequest;
import io.millrace.database.session.QueryResult;
import io.millrace.database.session.QueryService;
import io.millrace.server.config.NodeConfigParser;
import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.syntax.DdlStatement;
import io.millrace.sql.syntax.SqlText;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class FirstStartTest {
    private static final List<InitialStatement> FILES = List.of(new InitialStatement("a.sql", 1, "USE x"),
            new InitialStatement("a.sql", 2, "CREATE TABLE t (a UInt8) ENGINE = Null"),
            new InitialStatement("b.sql", 1, "DROP TABLE IF EXISTS t"));

    private final MemoryZooKeeper zooKeeper = new MemoryZooKeeper(() -> Instant.EPOCH);
    private final ManualTicker ticker = new ManualTicker();
    /** What was run, with the node and the database that USE had named. */
    private final List<String> run = new ArrayList<>();

    @Test
    void theWholeClusterRunsEachStatementOnce() {
        Node a = new Node("a");
        Node b = new Node("b");
        a.start.run(FILES);
        b.start.run(FILES);
        a.start.run(FILES);
        assertThat(run).containsExactly("a default USE x", "a x CREATE TABLE t (a UInt8) ENGINE = Null",
                "a default DROP TABLE IF EXISTS t");
    }

    @Test
    void whoComesSecondWaitsUntilAllIsRun() {
        Node a = new Node("a");
        Node b = new Node("b");
        a.before = () -> assertThatThrownBy(() -> b.start.run(FILES)).isInstanceOf(RetriableException.class)
                .hasMessageContaining("a is running them");
        a.start.run(FILES);
        b.start.run(FILES);
        assertThat(run).hasSize(3).allMatch(each -> each.startsWith("a "));
    }

    @Test
    void anotherNodeGoesOnBehindACrashInTheDatabaseThatWasInUse() {
        Node a = new Node("a");
        a.failure = new IllegalStateException("crash");
        a.failsAt = "CREATE";
        assertThatThrownBy(() -> a.start.run(FILES)).hasMessage("crash");
        a.znodes.expire();
        run.clear();
        new Node("b").start.run(FILES);
        assertThat(run).containsExactly("b default USE x", "b x CREATE TABLE t (a UInt8) ENGINE = Null",
                "b default DROP TABLE IF EXISTS t");
    }

    @Test
    void aStatementThatIsRefusedEndsTheStartAndIsRunAgainWhenItIsCorrected() {
        Node a = new Node("a");
        a.failure = new UserException(ErrorCode.SYNTAX_ERROR, "no such engine");
        a.failsAt = "DROP";
        assertThatThrownBy(() -> a.start.run(FILES)).isInstanceOf(ConfigException.class)
                .hasMessageContaining("statement 1 of b.sql")
                .hasMessageContaining("no such engine");
        run.clear();
        a.failure = null;
        List<InitialStatement> corrected = List.of(FILES.get(0), FILES.get(1),
                new InitialStatement("b.sql", 1, "DROP TABLE t"));
        a.start.run(corrected);
        assertThat(run).containsExactly("a default USE x", "a default DROP TABLE t");
    }

    @Test
    void aPassingFailureIsTriedAgain() {
        Node a = new Node("a");
        a.failure = new UserException(ErrorCode.KEEPER_EXCEPTION, "no connection");
        a.failsAt = "CREATE";
        assertThatThrownBy(() -> a.start.run(FILES)).isInstanceOf(RetriableException.class);
        a.failure = null;
        a.start.run(FILES);
        assertThat(run).contains("a default DROP TABLE IF EXISTS t");
    }

    @Test
    void aClusterThatHasHadStatementsIsLeftAlone() {
        Node a = new Node("a");
        a.log("CREATE DATABASE x");
        a.start.run(FILES);
        assertThat(run).isEmpty();
    }

    @Test
    void theZnodeIsReadAsItWasWrittenByTheFirstRelease() {
        InitialProgress progress = new InitialProgress(List.of("0123456789abcdef"), true);
        String golden = """
                {"millrace":"initial-statements/1","hashes":["0123456789abcdef"],"complete":true}
                #43e9d492""";
        assertThat(InitialProgress.CODEC.text(progress)).isEqualTo(golden);
        assertThat(InitialProgress.CODEC.parse(golden, "golden")).isEqualTo(progress);
    }

    @Test
    void statementsDoNotDependOnTheUserDefault() {
        Node a = new Node("a");
        a.start.run(FILES);

        String keys = "profiles: {reading: {readonly: 1}}\nusers: {default: {profile: reading}}";
        Principal author = new Resolution(Directory.EMPTY, NodeConfigParser.parse(ConfigFiles.ofYaml(keys)).access())
                .resolve(a.principals.getFirst());
        assertThat(author.rights().profile().values().get(QuerySettings.READONLY)).isZero();
        DdlStatement view = (DdlStatement) SqlParser.parse("CREATE VIEW v SQL SECURITY DEFINER AS SELECT 1")
                .statement();
        assertThat(SqlText.format(new SecurityClauses(author, SettingValues.DEFAULTS).complete(view)))
                .contains("SQL SECURITY NONE");
    }

    @Test
    void noPasswordCanBeGuessedFromWhatIsStored() {
        assertThat(Stream.of("a IDENTIFIED BY 'x'", "a IDENTIFIED BY 'y'", "b IDENTIFIED BY 'x'")
                .map(rest -> new InitialStatement("a.sql", 1, "CREATE USER " + rest).hash())
                .distinct()).hasSize(2);
    }

    /** Runs statements by remembering them; those but USE come into the DDL log. */
    private final class Node implements QueryService {
        final String name;
        final MemoryZnodes znodes = zooKeeper.connect(new Transit() {
            @Override
            public void request(ZnodeCall call) {}
        });
        final DdlLog log;
        final FirstStart start;
        final List<Principal> principals = new ArrayList<>();
        Runnable before = () -> {};
        String failsAt = "";
        @Nullable
        RuntimeException failure;

        Node(String name) {
            this.name = name;
            WriterFence fence = WriterFence.open(znodes, ticker, name, name, name, Duration.ofSeconds(5));
            this.log = new DdlLog(znodes, fence);
            Leases leases = new Leases(znodes, new Ephemerals(znodes, Duration.ofSeconds(1)));
            this.start = new FirstStart(fence, leases, log, () -> log.lastIndex().orElse(DdlLog.START), this);
        }

        void log(String text) {
            log.append(LoggedStatement.of(UUID.randomUUID().toString(), name, text, Map.of()),
                    Deadline.after(ticker, Duration.ofSeconds(5)));
        }

        @Override
        public QueryResult execute(QueryRequest request) {
            before.run();
            principals.add(request.principal());
            String text = text(request);
            RuntimeException now = failure;
            if (now != null && text.startsWith(failsAt)) {
                throw now;
            }
            run.add(name + " " + request.session().database() + " " + text);
            if (text.startsWith("USE ")) {
                request.session().use(text.substring(4));
            } else {
                log(text);
            }
            return new QueryResult.Done(QueryProgress.NONE);
        }

        private static String text(QueryRequest request) {
            try {
                return new String(request.text().readAllBytes(), StandardCharsets.UTF_8);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public boolean kill(String queryId) {
            return false;
        }
    }
}
