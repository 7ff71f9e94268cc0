package io.millrace.server.identity;

import io.millrace.coordination.codec.JsonCodec;
import io.millrace.coordination.codec.Stored;
import io.millrace.coordination.failure.RetriableException;
import io.millrace.coordination.fence.KnownWriter;
import io.millrace.coordination.member.Members;
import io.millrace.coordination.member.NodeInfo;
import io.millrace.coordination.znode.Znode;
import io.millrace.coordination.znode.ZnodeConflictException;
import io.millrace.coordination.znode.ZnodeOp;
import io.millrace.coordination.znode.Znodes;
import io.millrace.storage.transfer.ClientGuard;
import io.millrace.storage.transfer.ClusterSecret;
import io.millrace.storage.transfer.PeerAddress;
import io.millrace.storage.transfer.PeerAuthenticationException;
import io.millrace.storage.transfer.TransferClient;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Keeps a node out of a cluster whose nodes would exchange no parts with it. It would take topic partitions whose rows nobody can fetch,
 * and run DDL. Runs on the thread {@code startup}, before the node raises its fence.
 *
 * <p>The live nodes are asked, and one that accepts this node is enough. If none answers, {@code /cluster/secret} decides: the fingerprints
 * of the secrets of the node that joined last. A known node of a stopped cluster may bring a new secret.
 */
public record SecretCheck(Znodes znodes, String nodeName, String installationId, ClientGuard guard) {
    private static final String PATH = "/cluster/secret";
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final String WAYS = ". If this node is meant for another cluster, give it its own zookeeper.root. Otherwise give it"
            + " the cluster's interserver_http_credentials, as the current ones or in 'old'";

    /** The fingerprints of a node's secrets, as ZooKeeper keeps them. */
    private record Fingerprints(String salt, @Stored("fingerprints") List<String> values, boolean allowsNone) {
        static final JsonCodec<Fingerprints> CODEC = JsonCodec.of("secret", 1, Fingerprints.class);

        static Fingerprints of(ClusterSecret secret, String salt) {
            return new Fingerprints(salt, secret.fingerprints(salt), secret.allowsNone());
        }

        /** Whether two nodes with these would accept each other. */
        boolean fits(Fingerprints other) {
            return values.isEmpty() || other.values.isEmpty() ? allowsNone && other.allowsNone
                    : !Collections.disjoint(values, other.values);
        }
    }

    /** @throws RetriableException the node must not join as long as the configurations stay as they are */
    public void run() {
        Optional<Znode> found = znodes.read(PATH);
        Optional<Fingerprints> last = found.map(znode -> Fingerprints.CODEC.parse(znode.text(), PATH));
        Fingerprints own = Fingerprints.of(guard.secretNow().get(),
                last.map(Fingerprints::salt).orElseGet(() -> UUID.randomUUID().toString()));
        List<NodeInfo> others = Members.live(znodes)
                .stream()
                .filter(node -> !node.installationId().equals(installationId))
                .toList();
        boolean isAccepted = isAcceptedByOneOf(others) || last.map(own::fits).orElse(true)
                || (others.isEmpty() && KnownWriter.names(znodes).contains(nodeName));
        if (!isAccepted) {
            throw new RetriableException(
                    "no node of the cluster answers, and the one that joined last had another secret"
                            + WAYS + ". If all its nodes are gone for good, delete the znode " + PATH
                            + " below the root");
        }
        if (!last.equals(Optional.of(own))) {
            write(own, found);
        }
    }

    /** @throws RetriableException some refuse this node, and none accepts it */
    private boolean isAcceptedByOneOf(List<NodeInfo> others) {
        TransferClient client = new TransferClient(Members.readClusterId(znodes).orElse(""), TIMEOUT, TIMEOUT, guard);
        String refusal = "";
        for (NodeInfo node : others) {
            Optional<PeerAddress> address = client.address(node.addresses());
            try {
                if (address.isPresent() && client.isServedBy(address.get())) {
                    return true;
                }
            } catch (PeerAuthenticationException e) {
                refusal = "node " + node.name() + " and this one refuse each other: " + e.getMessage();
            }
        }
        if (!refusal.isEmpty()) {
            throw new RetriableException(refusal + WAYS);
        }
        return false;
    }

    /** If two nodes create a cluster at once, the second is checked again. */
    private void write(Fingerprints own, Optional<Znode> found) {
        String text = Fingerprints.CODEC.text(own);
        znodes.ensurePath("/cluster");
        try {
            znodes.multi(List.of(found.isEmpty() ? new ZnodeOp.Create(PATH, text, ZnodeOp.CreateMode.PERSISTENT)
                    : new ZnodeOp.SetData(PATH, text, found.get().version())));
        } catch (ZnodeConflictException e) {
            run();
        }
    }
}
