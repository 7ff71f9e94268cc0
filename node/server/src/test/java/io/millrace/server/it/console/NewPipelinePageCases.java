package io.millrace.server.it.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.mock.MockRegistry;
import io.millrace.server.main.TestNode;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;

/** The console's page New pipeline: from a topic or a file to rows and a chart. */
final class NewPipelinePageCases {
    private static final String MARKUP = "<img src=x onerror=alert(1)>`'";
    private static final int MESSAGE_COUNT = 40;

    private final ConsoleRig rig;
    private final TestNode node;
    private final Browser browser;

    NewPipelinePageCases(ConsoleRig rig) {
        this.rig = rig;
        node = rig.node();
        browser = rig.browser();
    }

    void fromJsonWithEditsAndAFailureHalfWay() throws Exception {
        fill("clicks", n -> """
                {"at":"2026-01-31 12:%02d:00","page":"/shop/%d","ms":%d,"noise":1,"%s":"%4$s"}"""
                .formatted(n, n % 3, n * 10, MARKUP)
                .getBytes(UTF_8));
        browser.open("pipelines");
        browser.see("No pipelines yet");
        browser.inspect("pipelines-empty");
        browser.find(".empty a").click();
        browser.type("Brokers", rig.broker().bootstrap());
        browser.inspect("new-source");
        chooseTopic("clicks");
        browser.see("40 rows of 40 messages, and rejected none", MARKUP);

        browser.click("Parsed");
        browser.await("the sample is parsed",
                () -> browser.all("td").stream().limit(10).anyMatch(cell -> cell.getText().equals("/shop/0")));

        browser.edit("Type of ms", ".+", "UInt8");
        browser.driver().findElement(By.xpath("//label[strong = 'noise']")).click();
        browser.click("Run the dry run again");
        browser.see("26 rows of 40 messages, and rejected 14", "out of range", "Left out");
        browser.inspect("new-columns");
        browser.edit("Type of ms", ".+", "UInt16");
        browser.click("Run the dry run again");
        browser.click("Show the statements");

        browser.edit("The view that joins them", "SELECT", "SELEKT");
        browser.click("Create the pipeline");
        browser.see("Mend this statement", "Syntax error");
        browser.inspect("new-statements");
        browser.edit("The view that joins them", "SELEKT", "SELECT");
        browser.click("Continue");
        browser.see("40 rows", "The newest rows", MARKUP);
        browser.inspect("new-rows");
        assertThat(browser.all("main img")).isEmpty();
        assertThat(node.ask("SELECT name, type FROM system.columns WHERE table = 'clicks' AND name IN ('ms', 'noise')"))
                .isEqualTo("ms\tUInt16");
        seeChartOf("clicks");
    }

    void fromAvroThroughANamedCollection() throws Exception {
        try (MockRegistry registry = new MockRegistry()) {
            int id = registry.add("readings-value", "AVRO",
                    """
                    {"type":"record","name":"Reading","fields":[{"name":"level","type":"int"},{"name":"gauge","type":"string"}]}""");
            // A zero and the schema's id; then the level and the length of the text, each doubled as Avro writes small numbers.
            fill("readings",
                    n -> ByteBuffer.allocate(8)
                            .put((byte) 0)
                            .putInt(id)
                            .put(new byte[] {(byte) (2 * n), 2, 'g'})
                            .array());
            node.run("CREATE NAMED COLLECTION mill AS kafka_broker_list = '" + rig.broker().bootstrap() + "'");
            browser.open("new");
            browser.see("Named collection");
            browser.find("select").sendKeys("mill");
            chooseTopic("readings");
            browser.see("There is no proposal yet", "00 00 00 00 0");
            browser.inspect("new-registry");
            browser.type("Schema registry", registry.url() + Keys.ENTER);
            browser.see("AvroConfluent");
            create();
            browser.see("40 rows");
            assertThat(node.ask("SELECT sum(level), any(gauge) FROM readings")).isEqualTo("780\tg");
            seeChartOf("readings");
            node.run("DROP NAMED COLLECTION mill");
        }
    }

    void fromDebezium() throws Exception {
        // Each of 20 customers is created, and then renamed.
        fill("crm.public.customers",
                n -> """
                {"before":null,"after":{"id":%d,"name":"%s"},"source":{"connector":"postgresql","table":"customers"},"op":"%s","ts_ms":%d}"""
                        .formatted(n % 20, n < 20 ? "old" : "new", n < 20 ? "c" : "u", 1_769_860_800_000L + n * 60_000L)
                        .getBytes(UTF_8),
                n -> "{\"id\":" + n % 20 + "}");
        browser.open("new");
        browser.type("Brokers", rig.broker().bootstrap());
        chooseTopic("customers");
        browser.type("Table", "customers" + Keys.ENTER);
        create();
        browser.see("Watch the pipeline");
        node.await("SELECT name, count() FROM customers FINAL GROUP BY name", "new\t20");
        assertThat(node.ask("SELECT table FROM system.mirrors WHERE database = 'default'")).isEqualTo("customers");
        seeChartOf("customers");
    }

    void aMirroredDatabase() throws Exception {
        // The source renames a column.
        fill("erp.public.parts",
                n -> """
                {"after":{"id":%d,"%s":"x"},"source":{},"op":"c","ts_ms":%d}"""
                        .formatted(n, n < 30 ? "name" : "title", 1 + n)
                        .getBytes(UTF_8),
                n -> "{\"id\":" + n + "}");
        browser.open("new");
        browser.type("Brokers", rig.broker().bootstrap());
        browser.click("List topics");
        browser.click("Mirror a database");
        browser.type("Topics", "erp.public.*" + Keys.ENTER);
        browser.see("Such topics with messages now: 1.");
        browser.inspect("new-mirror");
        browser.click("Create the mirror");
        browser.see("Was it renamed, or dropped?");
        browser.inspect("mirrors");
        browser.click("rename name to title");
        browser.click("Run");
        browser.see("Renamed name to title");
        node.await("SELECT count(title) FROM erp.parts", "40");
        node.run("DROP DATABASE erp");
    }

    void intoALake() throws Exception {
        fill("visits", n -> "{\"id\":%d,\"ID\":\"x\"}".formatted(n).getBytes(UTF_8));
        browser.open("new");
        browser.type("Brokers", rig.broker().bootstrap());
        chooseTopic("visits");
        browser.find("select").sendKeys("Iceberg");
        browser.type("Lake", "lake/" + Keys.ENTER);
        browser.see("In the lake it is called ID_2");
        browser.inspect("new-lake");
        create();
        browser.click("Commit now");
        browser.see("40 rows in 1 file");
        browser.inspect("new-lake-rows");

        Files.move(rig.dir().resolve("data/user_files/lake"), rig.dir().resolve("lake-away"));
        node.run("ALTER TABLE visits MODIFY SETTING iceberg_commit_interval_ms = 0");
        rig.send(List.of(new ProducerRecord<>("visits", "{\"id\":40}".getBytes(UTF_8))));
        node.await("SELECT unsent_rows, reason != '' FROM system.iceberg_outboxes", "1\t1");
        browser.click("Watch the pipeline");
        browser.see("Balance", "The lake does not take the rows", "Rows wait until it is back");
        browser.inspect("pipelines-lake");
        browser.open("new");
        node.run("DROP TABLE visits_mv", "DROP TABLE visits_queue",
                "DROP TABLE visits SETTINGS iceberg_discard_unsent_rows = 1");
    }

    void fromADroppedFile() throws Exception {
        browser.open("new");
        browser.script("""
                const dataTransfer = new DataTransfer();
                dataTransfer.items.add(new File([arguments[1]], 'Sales 2026.csv'));
                arguments[0].dispatchEvent(new DragEvent('drop', {dataTransfer, bubbles: true, cancelable: true}))""",
                browser.find(".drop"),
                "day;shop;amount\r\n03/04/2026;<b>North</b>;1.234,50\r\n05/04/2026;South;7,25\r");
        browser.see("more than one way", "03/04/2026");
        browser.inspect("new-file-question");
        assertThat(browser.text()).doesNotContain("--date-order");
        browser.click("Day first");
        browser.see("2026-04-03", "<b>North</b>");
        browser.inspect("new-file");
        browser.click("Load 2 rows");
        browser.see("Loaded 2 rows");
        assertThat(node.ask("SELECT min(day), sum(amount) FROM sales_2026")).isEqualTo("2026-04-03\t1241.75");
        seeChartOf("sales_2026");
    }

    private void fill(String topic, IntFunction<byte[]> value) throws Exception {
        fill(topic, value, _ -> null);
    }

    private void fill(String topic, IntFunction<byte[]> value, IntFunction<String> key) throws Exception {
        rig.broker().createTopic(topic, 1);
        rig.send(IntStream.range(0, MESSAGE_COUNT)
                .mapToObj(n -> new ProducerRecord<>(topic, key.apply(n), value.apply(n)))
                .toList());
    }

    private void chooseTopic(String filter) {
        browser.click("List topics");
        browser.find("[type=search]").sendKeys(filter, Keys.ENTER);
    }

    private void create() {
        browser.click("Show the statements");
        browser.click("Create the pipeline");
    }

    /** Also drops the tables of this name and of names that begin with it, so that no consumer runs beside later cases. */
    private void seeChartOf(String table) throws Exception {
        browser.click("Show a chart");
        browser.find(".chart canvas");
        String names = node
                .ask("SELECT name FROM system.tables WHERE database = 'default' AND startsWith(name, '" + table
                        + "') ORDER BY engine != 'MaterializedView'");
        node.run(names.lines().map(name -> "DROP TABLE " + name).toArray(String[]::new));
    }
}
