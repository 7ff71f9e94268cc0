package io.millrace.clustertests.fullsoak;

import io.millrace.clustertests.backup.Shop;
import io.millrace.clustertests.oracle.ProducerRecordBook;
import io.millrace.clustertests.process.Node;
import io.millrace.clustertests.sql.SqlClient;
import io.millrace.clustertests.sql.SqlException;
import java.io.IOException;
import java.util.Optional;

/** The users beside the administrator: the owner of the pipelines, a reader for dashboards, and a tenant who sees one lane. */
final class Team {
    static final String OWNER = "olga";
    static final String READER = "grafana";
    static final String TENANT = "acme";
    private static final int ACCESS_DENIED = 497;
    private static final String STATEMENTS = """
            CREATE DATABASE shop
            CREATE ROLE shop_owner
            GRANT ALL ON shop.* TO shop_owner
            GRANT ALL ON mirrored.* TO shop_owner
            GRANT KAFKA, S3, REMOTE, CLUSTER ON *.* TO shop_owner
            GRANT NAMED COLLECTION ON bucket TO shop_owner
            CREATE USER olga IDENTIFIED BY 'olga-password' DEFAULT ROLE shop_owner
            CREATE SETTINGS PROFILE dashboards SETTINGS max_execution_time = 20 MAX 60
            CREATE USER grafana IDENTIFIED BY 'grafana-password' SETTINGS PROFILE dashboards
            GRANT SELECT(lane, position, time) ON shop.clicks_all TO grafana
            GRANT SELECT(lane, position, time) ON shop.clicks TO grafana
            GRANT SELECT ON shop.latest* TO grafana
            CREATE USER acme IDENTIFIED BY 'acme-password'
            GRANT SELECT ON shop.clicks* TO acme
            CREATE QUOTA tenants FOR INTERVAL 1 hour MAX queries = 100000 TO acme
            CREATE ROW POLICY team ON shop.clicks USING 1 TO ALL EXCEPT acme
            CREATE ROW POLICY own_lane ON shop.clicks USING lane = 0 TO acme""";

    private Team() {}

    static void create(SqlClient administrator) throws IOException, InterruptedException {
        for (String statement : STATEMENTS.lines().toList()) {
            administrator.run(statement);
        }
    }

    static SqlClient as(String user, Node node) {
        return node.sql(Shop.NAME).as(user, user + "-password");
    }

    /** What is wrong with the rights on this node, once the stream has paused. */
    static Optional<String> judge(Node node, ProducerRecordBook registry) throws IOException, InterruptedException {
        String own = as(TENANT, node).run("SELECT lane, count() FROM clicks_all GROUP BY lane");
        if (!own.equals("0\t" + registry.endOffset(0) + "\n")) {
            return Optional.of("the tenant sees " + own);
        }
        try {
            return Optional.of("the reader sees " + as(READER, node).run("SELECT any(body) FROM clicks_all"));
        } catch (SqlException refused) {
            return refused.code() == ACCESS_DENIED ? Optional.empty() : Optional.of(refused.getMessage());
        }
    }
}
