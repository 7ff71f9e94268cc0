package io.millrace.server.it.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.server.main.TestNode;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.openqa.selenium.By;

/** The console's pages Pipelines and Dead letters. Each case has a database and a topic of its own. */
final class PipelinePageCases {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    private final ConsoleRig rig;
    private final TestNode node;
    private final Browser browser;

    PipelinePageCases(ConsoleRig rig) {
        this.rig = rig;
        node = rig.node();
        browser = rig.browser();
    }

    void pausesResumesAndSeeks() throws Exception {
        create("flow", "id", 2);
        send("flow", "{\"id\":1}", "{\"id\":2}", "{\"id\":3,\"" + MARKUP + "\":5}");
        node.await("SELECT count() FROM flow.orders", "3");
        browser.open("pipelines?database=flow&table=it's");
        browser.see("orders_view", "MergeTree", "New fields", MARKUP);
        browser.click("Pause");
        browser.see("Paused");
        send("flow", "{\"id\":4}");
        node.await("SELECT state FROM system.kafka_consumers WHERE database = 'flow'", "PAUSED");
        assertThat(node.ask(
                "SELECT count() FROM system.tables WHERE database = 'flow' AND create_table_query LIKE '%kafka_paused = 1%'"))
                .isEqualTo("1");
        browser.inspect("pipelines-paused");
        assertThat(node.ask("SELECT count() FROM flow.orders")).isEqualTo("3");

        browser.await("both topic partitions are listed",
                () -> browser.all("[aria-label='Topic partitions'] tbody tr").size() >= 2);
        browser.click("Seek…");
        browser.see("3 messages will be inserted a second time");
        browser.inspect("pipelines-seek");
        browser.all("dialog select").getLast().sendKeys("An offset");
        browser.type("Offset", "0");
        browser.see("An offset belongs to one topic partition");
        assertThat(browser.all("dialog footer button:disabled")).hasSize(1);
        browser.find("dialog select").sendKeys("flow / 0");
        browser.see("PARTITION 0 TO OFFSET 0", "3 messages will be inserted a second time");
        browser.click("Move the position");
        browser.click("Resume");
        node.await("SELECT count(), uniqExact(id) FROM flow.orders", "7\t4");

        browser.open("pipelines");
        browser.find(".picker input").sendKeys("no such name");
        browser.see("No pipeline matches");
        assertThat(browser.all("main img")).isEmpty();
        node.run("DROP DATABASE flow");
    }

    void mendsAndReplaysDeadLetters() throws Exception {
        create("mend", "intDiv(100, id)", 1);
        node.run("CREATE TABLE mend.everywhere AS mend.orders ENGINE = Distributed(default, mend, orders)");
        send("mend", "{\"id\":1}", "{\"id\":0}", "{\"id\":-5}", "{\"id\":-50}", MARKUP);
        node.await("SELECT count() FROM system.dead_letter_queue WHERE database = 'mend'", "4");
        browser.open("letters");
        browser.see("4 letters with 3 causes", "2 messages of mend.it's could not be parsed", "{\"id\":-50}");
        browser.inspect("letters");
        browser.click("Replay");
        browser.see("Replayed 0 letters of mend.it's. 4 still fail.");

        browser.click("Mend…");
        browser.type("New type of id", "Int64");
        browser.inspect("letters-mend");
        browser.click("Run and replay");
        browser.see("Replayed 2 letters", "2 letters with 2 causes");
        assertThat(node.ask("SELECT type FROM system.columns WHERE table = 'everywhere'")).isEqualTo("Int64");

        chooseCause("division");
        browser.see("failed in the view mend.orders_view");
        browser.click("Mend…");
        browser.edit("The query of the view", "intDiv", "intDivOrZero");
        browser.click("Run and replay");
        browser.see("Replayed 1 letter of", "1 letter with 1 cause");
        assertThat(node.ask("SELECT id FROM mend.orders ORDER BY id")).isEqualTo("-20\n-2\n0\n100");

        browser.find(".details tr.opens").click();
        assertThat(browser.find("dialog pre").getText()).isEqualTo(MARKUP);
        assertThat(browser.all("main img")).isEmpty();
        browser.click("Close");
        assertThat((String) browser
                .script("""
                const cause = {database: '', table: '', failed_view: '', error_name: '', failed_column: '', last_time: 0};
                return import('./pages/letters/causes.js').then(each => each.discardStatement({extent: 'local'}, cause))"""))
                .as("one who sees the letters of one shard discards no others")
                .doesNotContain("ON CLUSTER");
        browser.click("Discard…");
        browser.click("Discard");
        browser.see("No dead letters wait");
        assertThat(node.ask("SELECT count() FROM system.dead_letter_queue WHERE database = 'mend'")).isEqualTo("3");
        node.run("DROP DATABASE mend");
    }

    void showsAReaderOnlyWhatIsGranted() throws Exception {
        create("seen", "id", 1);
        create("secret", "id", 1);
        node.run("CREATE USER onlooker IDENTIFIED BY 'hush'", "GRANT SELECT ON seen.* TO onlooker");
        browser.open("pipelines");
        browser.logIn("onlooker", "hush");
        browser.see("Not granted to you", "system.kafka_pipelines");
        browser.inspect("pipelines-denied");

        node.run("GRANT SELECT ON system.kafka_pipelines TO onlooker");
        browser.driver().navigate().refresh();
        browser.see("1 pipeline", "You may not pause or seek it", "system.kafka_pipeline_history");
        assertThat(browser.text()).doesNotContain("secret");
        assertThat(browser.all(".details .page-head button:enabled")).isEmpty();
        browser.inspect("pipelines-reader");

        browser.click("Dead letters");
        browser.see("Not granted to you", "system.dead_letter_queue");
        browser.open("new");
        browser.type("Brokers", rig.broker().bootstrap());
        browser.click("List topics");
        browser.see("Not granted to you", "KAFKA");
        node.run("DROP USER onlooker", "DROP DATABASE seen", "DROP DATABASE secret");
    }

    private void chooseCause(String words) {
        browser.await("can choose the cause " + words, () -> {
            browser.find(".picker").findElement(By.partialLinkText(words)).click();
            return true;
        });
    }

    /** The Kafka table's name needs quoting in every statement. */
    private void create(String name, String expression, int partitionCount) throws Exception {
        rig.broker().createTopic(name, partitionCount);
        node.run("CREATE DATABASE " + name, "CREATE TABLE %s.orders (id Int32) ORDER BY ()".formatted(name), """
                CREATE TABLE %1$s.`it's` (id UInt32) ENGINE = Kafka('%2$s', '%1$s', '%1$s', 'JSONEachRow')
                SETTINGS kafka_handle_error_mode = 'dead_letter_queue'""".formatted(name, rig.broker().bootstrap()), """
                CREATE MATERIALIZED VIEW %1$s.orders_view TO %1$s.orders AS SELECT %2$s AS id FROM %1$s.`it's`
                SETTINGS materialized_view_error_mode = 'dead_letter_queue'""".formatted(name, expression));
    }

    private void send(String topic, String... messages) throws Exception {
        rig.send(Stream.of(messages)
                .map(text -> new ProducerRecord<String, byte[]>(topic, 0, null, text.getBytes(UTF_8)))
                .toList());
    }
}
