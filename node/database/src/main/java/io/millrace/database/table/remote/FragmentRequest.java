package io.millrace.database.table.remote;

import io.millrace.coordination.codec.StoredAs;
import io.millrace.coordination.failure.CorruptionException;
import io.millrace.coordination.time.Deadline;
import io.millrace.database.activity.InitialQuery;
import io.millrace.database.table.definition.StoredForms;
import io.millrace.sql.access.Principal;
import io.millrace.sql.settings.SettingValues;
import io.millrace.sql.table.QueryOwner;
import io.millrace.storage.call.PeerCall;
import io.millrace.storage.part.BinaryCodec;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the initiator sends to a replica (step 1).
 *
 * @param maxWait     how long the replica may wait for its log and for parts
 * @param acceptsStale whether it shall answer although it lacks rows after that time
 */
record FragmentRequest(Work work, int shardNumber, Duration maxWait, boolean acceptsStale) {
    /**
     * What is the same for all shards. Nobody changes the array.
     *
     * @param user         what {@code currentUser()} gives
     * @param principal    with whose rights it reads. Like the owner, it has none on the shard until it is resolved there
     * @param readsAsItIs  each replica is wanted for itself, so it does not catch up
     * @param depth        how often the query was passed on, this time included
     * @param mayBePartial see {@link io.millrace.sql.table.QueryContext#mayBePartial}
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared, and too large to copy for each shard
    record Work(byte[] fragment, boolean readsAsItIs, InitialQuery initial, QueryOwner owner, String user,
            Principal principal, SettingValues settings, Map<String, String> parameters, String database, Instant now,
            ZoneId zone, int depth,
            boolean mayBePartial) {
        /** Whether it runs with the rights and the name of its owner. */
        boolean isOwners() {
            return principal.equals(owner.principal()) && user.equals(principal.user());
        }
    }

    /** The fragment is a message of its own, so that all calls send the same array. */
    void send(PeerCall call) {
        call.send(encode());
        call.send(work.fragment());
    }

    static FragmentRequest receive(PeerCall call, Deadline deadline) {
        return decode(call.receive(deadline), call.receive(deadline));
    }

    /** All but the fragment. */
    byte[] encode() {
        return Head.CODEC.encode(new Head(shardNumber, maxWait, acceptsStale, work.readsAsItIs(), work.initial(),
                work.owner(), work.user(), work.principal(), work.settings(), new TreeMap<>(work.parameters()),
                work.database(), work.now(), work.zone(), work.depth(), work.mayBePartial()));
    }

    static FragmentRequest decode(byte[] message, byte[] fragment) {
        var _ = FragmentReply.requireVersion(message);
        Head head = Head.CODEC.decode(message);
        return new FragmentRequest(
                new Work(fragment, head.readsAsItIs, head.initial, head.owner, head.user, head.principal, head.settings,
                        head.parameters, head.database, head.now, head.zone, head.depth, head.mayBePartial),
                head.shardNumber, head.maxWait, head.acceptsStale);
    }

    private record Head(int shardNumber, Duration maxWait, boolean acceptsStale, boolean readsAsItIs,
            InitialQuery initial, QueryOwner owner, String user, Principal principal, SettingValues settings,
            Map<String, String> parameters, String database, Instant now, ZoneId zone, int depth,
            boolean mayBePartial) {
        static final BinaryCodec<Head> CODEC = BinaryCodec
                .of(Head.class, StoredForms.PRINCIPAL, StoredForms.SETTINGS, StoredForms.ZONE,
                        new StoredAs<>(InetAddress.class, byte[].class, InetAddress::getAddress,
                                FragmentRequest::address),
                        new StoredAs<>(Instant.class, Moment.class, at -> new Moment(at.getEpochSecond(), at.getNano()),
                                at -> Instant.ofEpochSecond(at.seconds, at.nanos)))
                .withVersion(FragmentReply.VERSION);
    }

    private record Moment(long seconds, int nanos) {}

    private static InetAddress address(byte[] bytes) {
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new CorruptionException("a fragment's request has no address: " + e.getMessage(), e);
        }
    }
}
