package io.millrace.ingest.consume;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker that checks logins as Amazon MSK does. Nothing here contacts AWS. */
final class MskIamIT extends BrokerFixture {
    private static EmbeddedBroker guarded;
    private static int guardedPort;

    @BeforeAll
    static void startGuarded() throws Exception {
        MockMskLogin.install();
        guardedPort = EmbeddedBroker.freePort();
        guarded = new EmbeddedBroker(Map.of("listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,GUARDED:SASL_PLAINTEXT", "inter.broker.listener.name",
                "PLAINTEXT",
                "sasl.enabled.mechanisms", MockMskLogin.MECHANISM, "listener.name.guarded.aws_msk_iam.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required;"), "GUARDED", guardedPort);
    }

    @AfterAll
    static void stopGuarded() {
        guarded.close();
    }

    @Test
    void signsTheLoginForTheTablesRegion(@TempDir Path dir) throws Exception {
        // A profile outranks the credentials of whoever runs this test. These properties stay, so that no late login can ask AWS.
        System.setProperty("aws.disableEc2Metadata", "true");
        System.setProperty("aws.region", "us-east-1");
        System.setProperty("aws.accessKeyId", "MADEUPOTHER");
        System.setProperty("aws.secretAccessKey", "made-up-other");
        System.setProperty("aws.configFile", Files.createFile(dir.resolve("config")).toString());
        System.setProperty("aws.sharedCredentialsFile", Files.writeString(dir.resolve("credentials"),
                "[mock]\naws_access_key_id = " + MockMskLogin.KEY_ID + "\naws_secret_access_key = "
                        + MockMskLogin.SECRET + "\n")
                .toString());
        guarded.createTopic(topic, 1);
        try (var producer = guarded.producer(Map.of())) {
            producer.send(new ProducerRecord<>(topic, "k", "{\"id\":1}".getBytes(StandardCharsets.UTF_8))).get();
        }
        tableInRegion(MockMskLogin.REGION).start();
        KafkaTableConsumer wrong = tableInRegion("eu-west-2");
        wrong.start();
        await(() -> wrong.status().getFirst().stateReason().contains("the signature does not match"));
        await(() -> store.rowCount() == 1);
    }

    private KafkaTableConsumer tableInRegion(String region) {
        return node.table(region, "localhost:" + guardedPort, topic, group + region,
                Map.of("kafka_security_protocol", "sasl_plaintext", "kafka_sasl_mechanism", "AWS_MSK_IAM",
                        "kafka_aws_region", region,
                        "kafka_flush_interval_ms", "200"),
                Map.of("sasl_jaas_config",
                        "software.amazon.msk.auth.iam.IAMLoginModule required awsProfileName=mock awsAddDefaultProviders=false;"));
    }
}
