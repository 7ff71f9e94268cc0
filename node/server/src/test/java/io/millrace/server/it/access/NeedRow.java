package io.millrace.server.it.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.millrace.api.rpc.proto.AdminGrpc;
import io.millrace.api.rpc.proto.BackupsGrpc;
import io.millrace.api.rpc.proto.DrainerGrpc;
import io.millrace.api.rpc.proto.FailpointControlGrpc;
import io.millrace.api.rpc.proto.RebalancerGrpc;
import io.millrace.api.rpc.proto.RecovererGrpc;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A row of {@code rights/needs.txt}: statements or calls ({@code RPC Method request}), and indented below them what holds for each.
 *
 * <pre>
 * needs G    without this grant it is denied, and the denial names it
 * given G    the user has this too
 * before S   an administrator runs this first
 * after S    and this when it has succeeded
 * ends N     with all grants it fails with this code
 * </pre>
 */
record NeedRow(String topic, List<String> acts, List<String> notes) {
    static final List<ServiceDescriptor> SERVICES = List.of(AdminGrpc.getServiceDescriptor(),
            BackupsGrpc.getServiceDescriptor(), DrainerGrpc.getServiceDescriptor(),
            FailpointControlGrpc.getServiceDescriptor(), RebalancerGrpc.getServiceDescriptor(),
            RecovererGrpc.getServiceDescriptor());

    /** In the order in which they must run. */
    static List<NeedRow> all() throws IOException {
        List<NeedRow> rows = new ArrayList<>();
        try (InputStream in = NeedRow.class.getResourceAsStream("/rights/needs.txt")) {
            String topic = "";
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
                if (line.startsWith("# ")) {
                    topic = line.substring(2);
                } else if (line.startsWith(" ")) {
                    assertThat(line).matches("  (needs|given|before|after|ends) .+");
                    rows.getLast().notes.add(line.strip());
                } else {
                    if (rows.isEmpty() || !rows.getLast().notes.isEmpty()) {
                        rows.add(new NeedRow(topic, new ArrayList<>(), new ArrayList<>()));
                    }
                    rows.getLast().acts.add(line);
                }
            }
        }
        return rows;
    }

    List<String> noted(String word) {
        return notes.stream()
                .filter(note -> note.startsWith(word + " ") && !note.equals("needs nothing"))
                .map(note -> note.substring(word.length() + 1))
                .toList();
    }

    /** Empty for a statement. */
    @SuppressWarnings("unchecked") // all requests and answers are messages
    static Optional<MethodDescriptor<Message, Message>> methodOf(String act) {
        return SERVICES.stream()
                .flatMap(service -> service.getMethods().stream())
                .filter(method -> (act + " ").startsWith("RPC " + method.getBareMethodName() + " "))
                .findAny()
                .map(method -> (MethodDescriptor<Message, Message>) method);
    }

    static Message requestOf(String act, MethodDescriptor<Message, Message> method) throws TextFormat.ParseException {
        Message.Builder request = ((MethodDescriptor.PrototypeMarshaller<Message>) method.getRequestMarshaller())
                .getMessagePrototype()
                .newBuilderForType();
        TextFormat.merge(act.replaceFirst("RPC \\w+", ""), request);
        return request.build();
    }
}
