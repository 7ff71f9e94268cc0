package io.millrace.deploy;

import io.millrace.values.type.DataType;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.ArrayStoreInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.LocalVariable;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.NewReferenceArrayInstruction;
import java.lang.classfile.instruction.StackInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds in the byte code of one method whether it decides by a text that is not meant for programs. Such a text is the message of an
 * exception, the text of a {@link DataType}, or a string whose variable, field or accessor is named like a reason, an error or SQL.
 * A decision is a search in the text, a switch on it, or a comparison with a constant. Comparing two such texts is none, since that only
 * asks whether something has changed.
 *
 * <p>The instructions are read once from top to bottom, with a model of the operand stack that holds only references. So a text is
 * followed through local variables and the methods of {@code String}, but not into another method or a collection.
 */
final class TextDecisions {
    private static final Pattern NAMES = Pattern
            .compile("reason|why|error|warning|sql|statement|description|waitsFor|.*(Reason|Error|Sql)");
    private static final Set<String> SEARCHES = Set.of("startsWith", "endsWith", "contains", "matches", "indexOf",
            "lastIndexOf", "regionMatches", "hashCode"); // a switch on a string calls hashCode

    private enum Value {
        TEXT, CONSTANT, OTHER
    }

    private final Deque<Value> stack = new ArrayDeque<>();
    private final Map<Integer, Value> locals = new HashMap<>();
    private final List<LocalVariable> variables = new ArrayList<>();
    private boolean isFound;

    private TextDecisions() {}

    /** Returns the methods of a class that decide by text, as {@code Class.method}. A lambda counts as the method that holds it. */
    static List<String> in(ClassModel type) {
        return type.methods()
                .stream()
                .filter(method -> !method.methodName().equalsString("hashCode"))
                .filter(method -> method.code().filter(code -> new TextDecisions().isIn(code)).isPresent())
                .map(method -> type.thisClass().asSymbol().displayName() + "." + nameOf(method))
                .distinct()
                .toList();
    }

    private static String nameOf(MethodModel method) {
        return method.methodName().stringValue().replaceFirst("^lambda\\$(.+)\\$\\d+$", "$1");
    }

    private boolean isIn(CodeModel code) {
        code.forEach(this::follow);
        return isFound;
    }

    private void follow(CodeElement element) {
        switch (element) {
            case LocalVariable variable when named(variable.name().stringValue(),
                    variable.typeSymbol()) == Value.TEXT ->
                variables.add(variable);
            case LabelTarget target -> variables.stream()
                    .filter(variable -> variable.startScope().equals(target.label()))
                    .forEach(variable -> locals.put(variable.slot(), Value.TEXT));
            case LoadInstruction load when load.typeKind() == TypeKind.REFERENCE ->
                stack.push(locals.getOrDefault(load.slot(), Value.OTHER));
            case StoreInstruction store when store.typeKind() == TypeKind.REFERENCE ->
                locals.put(store.slot(), pop() == Value.TEXT ? Value.TEXT : Value.OTHER);
            case ConstantInstruction constant when constant.typeKind() == TypeKind.REFERENCE ->
                stack.push(Value.CONSTANT);
            case FieldInstruction field when field.opcode() == Opcode.GETSTATIC ->
                push(field.typeSymbol(), Value.CONSTANT);
            case FieldInstruction field when field.opcode() == Opcode.GETFIELD -> {
                var _ = pop();
                push(field.typeSymbol(), named(field.name().stringValue(), field.typeSymbol()));
            }
            case NewObjectInstruction _,NewReferenceArrayInstruction _ -> stack.push(Value.OTHER);
            case StackInstruction copy when copy.opcode() == Opcode.DUP && !stack.isEmpty() ->
                stack.push(stack.getFirst());
            case ArrayStoreInstruction store when store.typeKind() == TypeKind.REFERENCE -> {
                var _ = List.of(pop(), pop());
            }
            case InvokeDynamicInstruction call -> {
                var _ = popArguments(call.typeSymbol());
                push(call.typeSymbol().returnType(), Value.OTHER);
            }
            case InvokeInstruction call -> follow(call);
            default -> {}
        }
    }

    private void follow(InvokeInstruction call) {
        String name = call.name().stringValue();
        ClassDesc owner = call.owner().asSymbol();
        List<Value> operands = popArguments(call.typeSymbol());
        if (call.opcode() != Opcode.INVOKESTATIC) {
            operands.addFirst(pop());
        }
        boolean hasText = operands.contains(Value.TEXT);
        boolean isOfText = owner.equals(ConstantDescs.CD_String) && operands.indexOf(Value.TEXT) == 0;
        isFound |= (isOfText && SEARCHES.contains(name)) || (hasText && name.equals("matcher"))
                || (hasText && operands.contains(Value.CONSTANT) && name.matches("equals|equalsIgnoreCase|contains"));

        ClassDesc result = call.typeSymbol().returnType();
        if (isOfText || name.matches("get(Localized|Original)?Message") || (name.equals("text") && isType(owner))) {
            push(result, result.equals(ConstantDescs.CD_String) ? Value.TEXT : Value.OTHER);
        } else if (name.equals("of") && operands.stream().allMatch(Value.CONSTANT::equals)) {
            push(result, Value.CONSTANT);
        } else {
            push(result, named(name, result));
        }
    }

    private static boolean isType(ClassDesc owner) {
        try {
            return DataType.class.isAssignableFrom(Class.forName(owner.packageName() + "." + owner.displayName(), false,
                    DataType.class.getClassLoader()));
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Value named(String name, ClassDesc type) {
        return type.equals(ConstantDescs.CD_String) && NAMES.matcher(name).matches() ? Value.TEXT : Value.OTHER;
    }

    private List<Value> popArguments(MethodTypeDesc method) {
        List<Value> arguments = new ArrayList<>();
        method.parameterList().stream().filter(type -> !type.isPrimitive()).forEach(_ -> arguments.addFirst(pop()));
        return arguments;
    }

    private Value pop() {
        return stack.isEmpty() ? Value.OTHER : stack.pop();
    }

    private void push(ClassDesc type, Value value) {
        if (!type.isPrimitive()) {
            stack.push(value);
        }
    }
}
