package io.millrace.database.ddl;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.coordination.codec.FormatLevel;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.znode.ZnodeOp;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SchemalessKafkaTablesTest {
    /** A statement that is let through waits in vain for the old node, which is only a znode. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            CREATE TABLE u (a Array(JSON)) ENGINE = Kafka('b', 't', 'g', 'Parquet')        | in the format Parquet can be used as soon
            CREATE TABLE u (a Variant(Int8)) ENGINE = Kafka(c, kafka_format = ArrowStream) | in the format ArrowStream can be used as soon
            ALTER TABLE t ADD COLUMN d Dynamic                                             | in the format ORC can be used as soon
            CREATE TABLE u (a JSON) ENGINE = Kafka('b', 't', 'g', 'AvroConfluent')         | in the format AvroConfluent can be used as soon
            CREATE TABLE u (a Variant(Array(JSON))) ENGINE = Kafka('b', 't', 'g', 'Avro')  | in the format Avro can be used as soon
            CREATE TABLE u (a Variant(Int8)) ENGINE = Kafka('b', 't', 'g', 'Avro')         | old did not report
            CREATE TABLE u (a Variant(Int8)) ENGINE = Kafka('b', 't', 'g', 'BSONEachRow')  | in the format BSONEachRow can be used as soon
            CREATE TABLE u (a JSON) ENGINE = Kafka('b', 't', 'g', 'ProtobufSingle')        | in the format ProtobufSingle can be used as soon
            CREATE TABLE u (a JSON) ENGINE = Kafka('b', 't', 'g', 'MsgPack')               | in the format MsgPack can be used as soon
            ALTER TABLE t ADD COLUMN s String                                              | old did not report
            CREATE TABLE u (a JSON) ENGINE = Kafka('b', 'orc', 'g', 'JSONEachRow')         | old did not report
            """)
    void aColumnWithoutAFixedTypeWaitsForAllNodes(String statement, String answer) {
        Cluster.Node node = new Cluster().node("a").following();
        node.run("CREATE TABLE t (k UInt8) ENGINE = Kafka SETTINGS kafka_format = 'ORC'");
        NodeInfo old = NodeInfo.of("old", "i", "run", "0.1.0", 0, Map.of(), Map.of());
        node.znodes.multi(List.of(new ZnodeOp.Create("/nodes/old", old.withFormatLevel(FormatLevel.PREVIOUS).encode(),
                ZnodeOp.CreateMode.EPHEMERAL)));
        assertThatThrownBy(() -> node.run(statement)).hasMessageContaining(answer);
    }
}
