package io.millrace.clustertests.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import io.millrace.clustertests.process.Await;
import io.millrace.clustertests.process.Cluster;
import io.millrace.clustertests.process.ClusterFixture;
import io.millrace.clustertests.sql.SqlClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A mirror of real MongoDB, through a connector with the manual's settings. The data is invented. */
@Tag("slow")
final class MongoMirrorIT {
    private static final String INSTALLER = "mirrors --mongodb";

    private static final List<String> COLLECTIONS = List.of("carts", "orders", "users");

    @Test
    @Timeout(1_200)
    void collectionsEqualTheirSourcesAlsoAfterANewSnapshot() throws Exception {
        Path mongod = Programs.require("debezium/mongodb/bin/mongod", INSTALLER);
        var _ = Programs.require("debezium/plugins/mongodb", INSTALLER);
        ClusterFixture.run(Cluster.Spec.of("mirrors-mongodb", 1), cluster -> {
            int port = cluster.freePorts().http();
            String address = "mongodb://" + Programs.HOST + ":" + port + "/";
            cluster.program("mongodb",
                    List.of(mongod.toString(), "--replSet=rs0", "--bind_ip=" + Programs.HOST, "--port=" + port,
                            "--nounixsocket",
                            "--dbpath=" + Files.createDirectory(cluster.directory().resolve("mongodb"))))
                    .start();
            ConnectWorker connect = new ConnectWorker(cluster, Programs.require("debezium/connect-4.3", INSTALLER));
            cluster.startAll();
            try (MongoClient client = MongoClients.create(address + "?directConnection=true")) {
                MongoDatabase admin = client.getDatabase("admin");
                var _ = admin.runCommand(Document.parse("{replSetInitiate: {_id: 'rs0', members: [{_id: 0, host: '"
                        + Programs.HOST + ":" + port + "'}]}}"));
                Await.until("MongoDB is the primary", Programs.TIMEOUT,
                        () -> admin.runCommand(new Document("hello", 1)).getBoolean("isWritablePrimary"));
                run(cluster, connect, client.getDatabase("app"), address + "?replicaSet=rs0");
            }
        });
    }

    private static void run(Cluster cluster, ConnectWorker connect, MongoDatabase app, String address)
            throws Exception {
        SqlClient sql = cluster.nodes().getFirst().sql();
        for (String name : COLLECTIONS) {
            var _ = app.getCollection(name)
                    .insertMany(IntStream.range(0, 20).mapToObj(MongoMirrorIT::document).toList());
        }
        connect.start("mongo",
                Map.of("connector.class", "io.debezium.connector.mongodb.MongoDbConnector", "mongodb.connection.string",
                        address,
                        "database.include.list", "app", "topic.prefix", "mongo", "topic.creation.default.partitions",
                        "1", "topic.creation.default.replication.factor", "-1"));
        Mirror.create(cluster, "mongo.app.*", "--into", "app");
        awaitEqual(app, sql, "after the snapshot");

        MongoCollection<Document> orders = app.getCollection("orders");
        var _ = orders.updateMany(Filters.lt("_id", 5), Updates.inc("cents", 3_000_000_000L));
        for (int id = 100; id < 150; id++) {
            // The connector looks each update's document up, and finds most of these deleted.
            var _ = orders.insertOne(document(id));
            var _ = orders.updateOne(Filters.eq("_id", id), Updates.inc("cents", 1L));
            var _ = orders.deleteOne(Filters.eq("_id", id));
        }
        connect.kill();
        var _ = orders.replaceOne(Filters.eq("_id", 7), document(7).append("cents", -1L));
        connect.restart();
        awaitEqual(app, sql, "after changes and a kill of the worker");

        connect.stopAndForgetOffsets();
        COLLECTIONS.forEach(name -> app.getCollection(name).deleteMany(Filters.in("_id", 2, 11)));
        connect.resume();
        awaitEqual(app, sql, "after a new snapshot");
        assertThat(sql.rows("SELECT DISTINCT snapshot, changes.text[-1] FROM app._status"))
                .containsExactly(List.of("complete", "Removed the 2 rows that the snapshot lacks"));
    }

    private static Document document(int id) {
        return new Document("_id", id).append("cents", 100L * id)
                .append("created", Instant.ofEpochMilli(86_400_000L * (id - 5)))
                .append("name", "Zoë " + id);
    }

    /** It also removes what a snapshot lacks. */
    private static void awaitEqual(MongoDatabase app, SqlClient sql, String when) throws InterruptedException {
        Await.nothingWrong("the mirror equals MongoDB " + when, Mirror.TIMEOUT, () -> {
            for (List<String> offer : sql
                    .rows("SELECT answers[1] FROM app._status WHERE missing_rows > 0 AND state = 'running'")) {
                var _ = sql.run(offer.getFirst());
            }
            List<List<String>> busy = sql.rows(
                    "SELECT table, state, snapshot, problem FROM app._status WHERE state != 'running' OR snapshot = 'running' OR dead_letters_waiting > 0");
            for (String name : COLLECTIONS) {
                List<List<String>> expected = new ArrayList<>();
                app.getCollection(name)
                        .find()
                        .sort(new Document("_id", 1))
                        .forEach(each -> expected.add(List.of(each.get("_id").toString(), each.get("cents").toString(),
                                Long.toString(each.getDate("created").toInstant().toEpochMilli()),
                                each.getString("name"))));
                List<List<String>> found = sql.rows(
                        "SELECT toInt32(_id), JSONExtractInt(plain, 'cents'), JSONExtractInt(plain, 'created'), JSONExtractString(plain, 'name') FROM app."
                                + name + " ORDER BY 1");
                if (!found.equals(expected) || !busy.isEmpty()) {
                    return Optional.of(name + " has " + found + " " + busy);
                }
            }
            return Optional.empty();
        });
    }
}
