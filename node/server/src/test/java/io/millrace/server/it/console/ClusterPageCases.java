package io.millrace.server.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.TestNode;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The console's page Cluster. */
final class ClusterPageCases {
    private static final String VIEW_ROWS = "[aria-label='Incremental views'] tbody tr";
    /** Renames a column in the page's statements, so that the node refuses them as one of an earlier release does. */
    private static final String WITHOUT_THE_COLUMNS = """
            const plain = fetch;
            window.refusals = 0;
            window.fetch = (url, options) => String(options?.body).includes('is_incremental')
                ? plain(url, {...options, body: options.body.replace('is_incremental', 'no_such_column')})
                    .finally(() => window.refusals++)
                : plain(url, options)""";

    private final TestNode node;
    private final Browser browser;

    ClusterPageCases(ConsoleRig rig) {
        node = rig.node();
        browser = rig.browser();
    }

    void showsTheNode() throws Exception {
        node.run("CREATE DATABASE yard",
                "CREATE TABLE yard.`<img src=x>` (n UInt8) ENGINE = ReplicatedMergeTree ORDER BY n",
                "INSERT INTO yard.`<img src=x>` VALUES (1)");
        assertThat(node.ask("BACKUP DATABASE yard TO File('monday')")).contains("BACKUP_CREATED");
        CompletableFuture<HttpResponse<String>> endless = node.client()
                .sendAsync(node.request("query_id=it%27s%5C&max_block_size=1")
                        .POST(HttpRequest.BodyPublishers.ofString("SELECT sum(sleepEachRow(0.1)) FROM numbers(900)"))
                        .build(), HttpResponse.BodyHandlers.ofString());
        node.await("SELECT count() FROM system.processes WHERE query_id LIKE 'it%' AND elapsed > 0.5", "1");

        browser.open("cluster");
        browser.see("Shard 01", "this node", " free of ", "yard.<img src=x>", "In step", "monday", "Made",
                "No rebalance is running",
                "sleepEachRow");
        assertThat(browser.all("main img, main [role=alert]")).isEmpty();
        browser.inspect("cluster");
        browser.click("Cancel");
        browser.click("Cancel the query");
        assertThat(endless.get(60, TimeUnit.SECONDS).body()).startsWith("Code: 394");
    }

    void showsAndCancelsAJob() throws Exception {
        node.run("CREATE DATABASE works",
                "CREATE TABLE works.`<b>` ENGINE = MergeTree ORDER BY n AS SELECT number AS n FROM numbers(20000)",
                "REBUILD TABLE works.`<b>` ORDER BY -n SETTINGS wait_for_job = 0, max_job_rows_per_second = 1");

        browser.open("cluster");
        browser.see("REBUILD works.<b>", "Reading");
        browser.inspect("cluster-job");
        browser.click("Cancel job");
        browser.click("Cancel the job");

        browser.see("Cancelled");
        assertThat(node.ask("SELECT status FROM system.jobs WHERE database = 'works'")).isEqualTo("cancelled");
    }

    void showsIncrementalViews() throws Exception {
        node.run("CREATE DATABASE sums",
                "CREATE TABLE sums.rows (id UInt64, text String) ENGINE = ReplacingMergeTree ORDER BY id",
                "INSERT INTO sums.rows VALUES (1, '5'), (2, '7')",
                "CREATE MATERIALIZED VIEW sums.whole REFRESH EVERY 1 HOUR ORDER BY id AS SELECT id FROM sums.rows");
        try {
            browser.open("cluster");
            browser.see("Shard 01", "sums.rows");
            assertThat(browser.text()).doesNotContain("Incremental views");

            node.run("CREATE MATERIALIZED VIEW sums.`<img src=v>` REFRESH EVERY 1 SECOND INCREMENTAL AS"
                    + " SELECT id, sum(toInt64(text)) AS total FROM sums.rows GROUP BY id");
            browser.await("the view has its figures", () -> shownViews()
                    .matches("sums.<img src=v> Following [\\d.]+ m?s [\\d.]+ m?s \\d+% [1-9]\\d* 2 1"));
            browser.inspect("cluster-views");

            node.run("TRUNCATE TABLE sums.rows");
            browser.await("the second full computation is counted", () -> shownViews().endsWith(" 4 2"));
            node.run("INSERT INTO sums.rows VALUES (3, '<img src=e>')");
            browser.await("the view fails", () -> shownViews().contains("Failing"));
            browser.find(VIEW_ROWS).click();
            browser.see("<img src=e>");
            List<String> reasons = node.ask("SELECT arrayJoin(arrayReverse(full_computation_reasons))"
                    + " FROM system.view_refreshes WHERE database = 'sums' FORMAT TSVRaw").lines().toList();
            assertThat(browser.all("dialog li")).hasSize(2)
                    .zipSatisfy(reasons, (item, reason) -> assertThat(item.getText()).startsWith(reason)
                            .containsPattern("(just now| ago)$"));
            assertThat(browser.all("main img, main [role=alert]")).isEmpty();
            browser.inspect("cluster-view");

            assertThat(browser.script(WITHOUT_THE_COLUMNS)).isNull();
            browser.click("Close");
            browser.open("sql");
            browser.seeNo("Incremental views");
            browser.open("cluster");
            browser.await("the node has refused twice", () -> (Boolean) browser.script("return window.refusals > 1"));
            browser.see("Shard 01", "Jobs");
            assertThat(browser.text()).doesNotContain("Incremental views");
            assertThat(browser.all("main [role=alert]")).isEmpty();
        } finally {
            node.run("DROP DATABASE sums");
        }
    }

    private String shownViews() {
        return browser.all(VIEW_ROWS)
                .stream()
                .map(row -> row.getText().replaceAll("\\s+", " "))
                .collect(Collectors.joining("\n"));
    }

    void showsAReaderOnlyWhatIsGranted() throws Exception {
        node.run("CREATE USER watcher IDENTIFIED WITH plaintext_password BY 'pw' SETTINGS readonly = 1",
                "GRANT SELECT ON system.disks TO watcher");
        browser.open("cluster");
        browser.logIn("watcher", "pw");
        browser.see(" free of ", "Not granted to you", "ON system.clusters", "ON system.replicas", "ON system.merges",
                "No query is running", "No backups or restores");
        assertThat(browser.text()).doesNotContain("Shard 01");
        assertThat(browser.all("main [role=alert]")).isEmpty();
        browser.inspect("cluster-denied");
    }
}
