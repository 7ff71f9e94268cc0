package io.millrace.database.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.catalog.access.Directories;
import io.millrace.catalog.access.QuotaResource;
import io.millrace.database.session.ClientFacts;
import io.millrace.sql.access.Identity;
import io.millrace.sql.access.Principal;
import io.millrace.sql.parser.SqlParser;
import io.millrace.sql.settings.QuerySettings;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.QueryContext;
import io.millrace.values.error.ErrorCode;
import io.millrace.values.error.UserException;
import java.net.InetAddress;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class QuotasTest {
    private static final String SELECT = "SELECT * FROM t";
    private static final String INSERT = "INSERT INTO t VALUES";
    private static final String DROP = "DROP TABLE t";

    private final Directories all = new Directories().admin("CREATE USER u");
    private final Quotas quotas = new Quotas(() -> Instant.EPOCH);
    private Principal principal = all.principal("u");
    private ClientFacts client = ClientFacts.http(InetAddress.ofLiteral("127.0.0.7"), "");
    private SettingValues settings = SettingValues.DEFAULTS;

    private record Running(QuotaAccount account, QueryContext context) {}

    private void limit(String maxima) {
        all.admin("CREATE QUOTA q FOR INTERVAL 1 HOUR MAX " + maxima + " TO u");
    }

    private Running begin(String statement) {
        QuotaAccount account = quotas.open(() -> all.directory, principal, client, ZoneOffset.UTC);
        QueryContext context = QueryContext.builder(principal).settings(settings).build();
        account.begin(SqlParser.parse(statement).statement(), context);
        return new Running(account, context);
    }

    private void refused(String statement, String why) {
        assertThatThrownBy(() -> begin(statement)).hasMessageContaining(why);
    }

    private Map<QuotaResource, Long> used() {
        return quotas.usage(() -> all.directory, principal, client).getFirst().intervals().getFirst().used();
    }

    @Test
    void errorsCountButNotThoseOfTheQuotaOrOfAFreeStatement() {
        limit("errors = 1");
        UserException failure = new UserException(ErrorCode.BAD_ARGUMENTS, "wrong");
        begin(SELECT).account().end(0, null);
        begin("SELECT 1").account().end(0, failure);
        begin(SELECT).account().end(0, new UserException(ErrorCode.QUOTA_EXCEEDED, "over"));
        begin(SELECT).account().end(0, failure);
        begin(DROP).account().end(0, failure);
        refused(DROP, "errors = 2/1");
    }

    @ParameterizedTest
    @CsvSource({"result_rows, 12", "result_bytes, 18"})
    void aResultStopsQueriesButNotTheAnswerOfAChange(String counter, long used) {
        limit(counter + " = 10");
        QuotaAccount query = begin(SELECT).account();
        query.addResult(6, 9);
        assertThatThrownBy(() -> query.addResult(6, 9)).hasMessageContaining(counter + " = " + used + "/10");
        refused(SELECT, counter);
        begin("BACKUP TABLE t TO File('b') ASYNC").account().addResult(1, 1);
        begin("DROP TABLE t ON CLUSTER default").account().addResult(1, 1);
    }

    @ParameterizedTest
    @CsvSource({"read_rows, 12", "read_bytes, 18"})
    void readsOfSubqueriesStopTheStatement(String counter, long used) {
        limit(counter + " = 10");
        QueryContext context = begin("INSERT INTO t " + SELECT).context();
        context.addRead(6, 9);
        context.checkRunning();
        context.withSettings(SettingValues.DEFAULTS).addRead(6, 9);
        assertThatThrownBy(context::checkRunning).hasMessageContaining(counter + " = " + used + "/10");
        refused(SELECT, counter);
        begin(INSERT);
    }

    @Test
    void timeStopsTheRunningStatementAndAllLaterOnes() {
        limit("execution_time = 0.000000001");
        Running running = begin(SELECT);
        running.context().addRead(1, 1);
        assertThatThrownBy(running.context()::checkRunning).hasMessageContaining("execution_time");
        running.account().end(0, null);
        refused(DROP, "execution_time");
    }

    @ParameterizedTest
    @ValueSource(strings = {INSERT, "CREATE TABLE c ENGINE = Memory AS SELECT 1",
        "CREATE MATERIALIZED VIEW v ENGINE = Memory POPULATE AS " + SELECT})
    void whatAFailedInsertHasWrittenCountsAgainstAllThatWrite(String statement) {
        limit("written_bytes = 10");
        Running running = begin(INSERT);
        running.context().usage().followWrites(() -> 1, () -> 11);
        running.account().end(0, new UserException(ErrorCode.INCORRECT_DATA, "a later row"));
        refused(statement, "written_bytes = 11/10");
        begin("CREATE TABLE c (a UInt8) ENGINE = Memory");
    }

    @Test
    void insertsAndSelectsAreCountedApart() {
        limit("query_inserts = 1, query_selects = 1");
        begin("INSERT INTO t " + SELECT);
        begin(SELECT);
        begin(DROP);
        refused(INSERT, "query_inserts = 2/1");
        refused(SELECT, "query_selects = 2/1");
    }

    @Test
    void aCounterStopsAtTheLargestNumber() {
        limit("queries = 9");
        QueryContext context = begin(SELECT).context();
        context.addRead(Long.MAX_VALUE, 0);
        context.addRead(Long.MAX_VALUE, 0);
        assertThat(used()).containsEntry(QuotaResource.READ_ROWS, Long.MAX_VALUE);
    }

    @Test
    void aDroppedIntervalForgetsItsCounts() {
        limit("queries = 1");
        begin(SELECT);
        all.admin("ALTER QUOTA q FOR INTERVAL 1 HOUR NO LIMITS");
        begin(SELECT);
        all.admin("ALTER QUOTA q FOR INTERVAL 1 HOUR MAX queries = 1");
        assertThat(used()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"NOT KEYED|k|''", "KEYED BY user_name|k|u", "KEYED BY ip_address|k|127.0.0.7",
        "KEYED BY forwarded_ip_address|k|127.0.0.9", "KEYED BY client_key|k|k", "KEYED BY client_key, user_name|k|k",
        "KEYED BY client_key, user_name|''|u", "KEYED BY client_key, ip_address|k|k",
        "KEYED BY client_key, ip_address|''|127.0.0.7"})
    void keys(String clause, String sent, String counted) {
        all.admin("CREATE QUOTA q " + clause + " FOR INTERVAL 1 HOUR TRACKING ONLY TO u");
        client = client.keyed(sent, "127.0.0.8, 127.0.0.9");
        begin(SELECT);
        assertThat(quotas.usage(() -> all.directory)).extracting(Quotas.Usage::key).containsExactly(counted);
    }

    @Test
    void aTokenWithTheNameOfARoleIsNotExceptedWithIt() {
        all.admin("CREATE ROLE staff", "CREATE QUOTA q FOR INTERVAL 1 HOUR MAX queries = 1 TO ALL EXCEPT staff");
        principal = Principal.of(new Identity.Token("staff", Set.of(), Instant.MAX));
        begin(SELECT);
        refused(SELECT, "queries = 2/1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT 1", "SELECT currentUser() AS user, timezone(), version() LIMIT 1", "SHOW QUOTA",
        "SELECT * FROM system.quota_usage WHERE quota_name IN ('a', 'b') AND queries > 1 ORDER BY 1",
        "SELECT user, count() FROM system.processes WHERE query NOT ILIKE '%a%' GROUP BY user", "SHOW PROCESSLIST",
        "KILL QUERY WHERE query_id = {id:String} SYNC", "DROP QUOTA q", "ALTER QUOTA q TO NONE"})
    void theseAreFree(String statement) {
        limit("queries = 1");
        begin(statement);
        assertThat(used()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SELECT (SELECT count() FROM t)", "SELECT 1 IN t", "SELECT notIn(1, t)",
        "SELECT function_of_a_user()", "SELECT arrayJoin(range(100000000))", "SELECT sleep(3)",
        "SELECT dictGet('d', 'a', 1)", "SELECT 1 AS x ORDER BY x WITH FILL TO 1000000000000",
        "SELECT * APPLY(range) FROM system.processes", "SELECT 1 FROM system.processes GROUP BY CUBE(user, query)",
        "SELECT 1 FROM system.processes, t", "KILL QUERY WHERE query_id IN (SELECT a FROM t)"})
    void theseMayBeCostlyAndCount(String statement) {
        limit("queries = 1");
        begin(statement);
        assertThat(used()).containsEntry(QuotaResource.QUERIES, 1L);
        assertThat(Exemptions.makesRoom(SqlParser.parse(statement).statement(), settings)).isFalse();
    }

    @Test
    void aTableFilterMayHaveASubqueryAndCounts() {
        limit("queries = 1");
        settings = settings.with(QuerySettings.ADDITIONAL_TABLE_FILTERS, "{'system.one': 'dummy IN t'}");
        begin("SELECT * FROM system.one");
        assertThat(used()).containsEntry(QuotaResource.QUERIES, 1L);
    }
}
