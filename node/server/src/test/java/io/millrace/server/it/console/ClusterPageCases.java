package io.millrace.server.it.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.TestNode;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The console's page Cluster. */
final class ClusterPageCases {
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
