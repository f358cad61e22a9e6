package io.covey.rules;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Empty;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A schema that has every type as a single, repeated, map and oneof field, and random payloads for it. They are written
 * field by field, so they also have what no encoder of the library writes: any order, repeated and explicit default
 * values, split messages, both forms of a list, and unknown fields.
 */
@NullMarked
final class RandomProtobuf {
    private static final List<FileDescriptor> WELL_KNOWN = Stream.of(
                    Any.getDescriptor(),
                    Timestamp.getDescriptor(),
                    Duration.getDescriptor(),
                    FieldMask.getDescriptor(),
                    Struct.getDescriptor(),
                    Empty.getDescriptor(),
                    BytesValue.getDescriptor())
            .map(Descriptor::getFile)
            .toList();
    private static final List<FieldDescriptorProto.Type> KEYS = List.of(
            FieldDescriptorProto.Type.TYPE_STRING,
            FieldDescriptorProto.Type.TYPE_UINT64,
            FieldDescriptorProto.Type.TYPE_SINT32,
            FieldDescriptorProto.Type.TYPE_BOOL,
            FieldDescriptorProto.Type.TYPE_FIXED32);
    private static final int DEPTH_MAX = 4;
    private static final int UNKNOWN_FIELD = 9_999;

    private final FileDescriptor file;
    private final boolean standard;
    private int keys;

    /** @param standard whether to add the well-known types, and undeclared numbers of proto2 enums */
    RandomProtobuf(String syntax, boolean standard) throws DescriptorValidationException {
        this.standard = standard;
        FileDescriptorProto.Builder proto = FileDescriptorProto.newBuilder()
                .setName("test.proto")
                .setPackage("test")
                .setSyntax(syntax);
        WELL_KNOWN.forEach(each -> proto.addDependency(each.getName()));
        var state = proto.addEnumTypeBuilder().setName("State");
        state.addValueBuilder().setName("IDLE").setNumber(0);
        state.addValueBuilder().setName("RUNNING").setNumber(1);
        state.addValueBuilder().setName("FAILED").setNumber(-1);
        DescriptorProto.Builder all = proto.addMessageTypeBuilder().setName("All");
        all.addOneofDeclBuilder().setName("choice");
        DescriptorProto.Builder part = proto.addMessageTypeBuilder().setName("Part");
        add(part, "id", FieldDescriptorProto.Type.TYPE_SINT64, "")
                .setLabel(syntax.equals("proto2") ? Label.LABEL_REQUIRED : Label.LABEL_OPTIONAL);
        add(part, "raw", FieldDescriptorProto.Type.TYPE_BYTES, "").setJsonName("renamed");
        for (FieldDescriptorProto.Type type : FieldDescriptorProto.Type.values()) {
            if (type != FieldDescriptorProto.Type.TYPE_GROUP && type != FieldDescriptorProto.Type.TYPE_MESSAGE) {
                addForms(
                        all,
                        type.name().substring("TYPE_".length()),
                        type,
                        type == FieldDescriptorProto.Type.TYPE_ENUM ? ".test.State" : "");
            }
        }
        addForms(all, "Part", FieldDescriptorProto.Type.TYPE_MESSAGE, ".test.Part");
        addForms(all, "All", FieldDescriptorProto.Type.TYPE_MESSAGE, ".test.All");
        for (Descriptor type : standard ? wellKnownTypes() : List.<Descriptor>of()) {
            addForms(
                    all,
                    type.getName().replaceAll("(?<=.)Value", "_value"),
                    FieldDescriptorProto.Type.TYPE_MESSAGE,
                    "." + type.getFullName());
        }
        for (FieldDescriptorProto single : List.copyOf(all.getFieldList())) {
            if (single.getName().startsWith("one_")) {
                add(all, "or_" + single.getName(), single.getType(), single.getTypeName())
                        .setOneofIndex(0);
            }
        }
        file = FileDescriptor.buildFrom(proto.build(), WELL_KNOWN.toArray(FileDescriptor[]::new));
    }

    private static List<Descriptor> wellKnownTypes() {
        return WELL_KNOWN.stream()
                .flatMap(each -> each.getMessageTypes().stream())
                .toList();
    }

    private static void addForms(
            DescriptorProto.Builder all, String label, FieldDescriptorProto.Type type, String typeName) {
        String name = label.toLowerCase(Locale.ROOT);
        add(all, "one_" + name, type, typeName);
        add(all, "list_" + name, type, typeName).setLabel(Label.LABEL_REPEATED);
        FieldDescriptorProto.Type key = type == FieldDescriptorProto.Type.TYPE_MESSAGE
                ? FieldDescriptorProto.Type.TYPE_STRING
                : KEYS.get(all.getNestedTypeCount() % KEYS.size());
        String entryName = "Entry" + all.getNestedTypeCount();
        DescriptorProto.Builder entry = all.addNestedTypeBuilder().setName(entryName);
        entry.getOptionsBuilder().setMapEntry(true);
        add(entry, "key", key, "");
        add(entry, "value", type, typeName);
        add(all, "map_" + name, FieldDescriptorProto.Type.TYPE_MESSAGE, ".test.All." + entryName)
                .setLabel(Label.LABEL_REPEATED);
    }

    private static FieldDescriptorProto.Builder add(
            DescriptorProto.Builder message, String name, FieldDescriptorProto.Type type, String typeName) {
        int number = message.getFieldCount() + 1;
        FieldDescriptorProto.Builder field = message.addFieldBuilder()
                .setName(name)
                .setNumber(number)
                .setType(type)
                .setLabel(Label.LABEL_OPTIONAL);
        return typeName.isEmpty() ? field : field.setTypeName(typeName);
    }

    Descriptor type() {
        return file.findMessageTypeByName("All");
    }

    List<Descriptor> types() {
        return file.getMessageTypes();
    }

    byte[] descriptorSet() {
        FileDescriptorSet.Builder set = FileDescriptorSet.newBuilder();
        WELL_KNOWN.forEach(each -> set.addFile(each.toProto()));
        return set.addFile(file.toProto()).build().toByteArray();
    }

    /** Returns a payload, which is sometimes truncated. */
    byte[] payload(RandomValues random) throws IOException {
        byte[] whole = message(type(), random, 0);
        return random.oneIn(20) ? Arrays.copyOf(whole, random.below(whole.length + 1)) : whole;
    }

    private byte[] message(Descriptor type, RandomValues random, int depth) throws IOException {
        if (type.equals(Any.getDescriptor()) && !random.oneIn(8)) {
            Descriptor content = random.oneIn(3) ? random.of(types()) : random.of(wellKnownTypes());
            return Any.newBuilder()
                    .setTypeUrl(random.oneIn(10) ? "x/test.Unknown" : "type.googleapis.com/" + content.getFullName())
                    .setValue(ByteString.copyFrom(message(content, random, depth + 1)))
                    .build()
                    .toByteArray();
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        List<FieldDescriptor> fields = type.equals(Any.getDescriptor()) ? List.of() : type.getFields();
        int count = depth >= DEPTH_MAX || fields.isEmpty() ? 0 : random.below(depth == 0 ? 12 : 6);
        FieldDescriptor previous = null;
        for (int i = 0; i < count; i++) {
            previous = previous != null && random.oneIn(4) ? previous : random.of(fields);
            field(previous, out, random, depth);
        }
        if (random.oneIn(10) && !type.getOptions().getMapEntry() && !type.equals(Any.getDescriptor())) {
            out.writeString(UNKNOWN_FIELD, "unknown");
        }
        if (type.getOptions().getMapEntry() && fields.get(1).getType() == FieldDescriptor.Type.MESSAGE) {
            out.writeString(1, "key" + keys++); // unlike generated code, DynamicMessage also validates a replaced entry
        }
        out.flush();
        return bytes.toByteArray();
    }

    private void field(FieldDescriptor field, CodedOutputStream out, RandomValues random, int depth)
            throws IOException {
        if (field.isPackable() && random.oneIn(2)) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            CodedOutputStream packed = CodedOutputStream.newInstance(bytes);
            for (int i = random.below(4); i > 0; i--) {
                value(field, packed, random, depth);
            }
            packed.flush();
            out.writeByteArray(field.getNumber(), bytes.toByteArray());
        } else {
            out.writeTag(field.getNumber(), field.getLiteType().getWireType());
            value(field, out, random, depth);
        }
    }

    private void value(FieldDescriptor field, CodedOutputStream out, RandomValues random, int depth)
            throws IOException {
        switch (field.getType()) {
            case DOUBLE -> out.writeDoubleNoTag(random.real());
            case FLOAT -> out.writeFloatNoTag((float) random.real());
            case FIXED32, SFIXED32 -> out.writeFixed32NoTag((int) random.bits());
            case FIXED64, SFIXED64 -> out.writeFixed64NoTag(random.bits());
            case STRING ->
                out.writeStringNoTag(
                        field.getName().equals("paths") ? random.of(List.of("a_b.c_d", "", "e")) : random.text());
            case BYTES -> out.writeByteArrayNoTag(random.bytes());
            case ENUM -> out.writeEnumNoTag(random.below(mayBeUndeclared(field) ? 4 : 3) - 1);
            case MESSAGE -> out.writeByteArrayNoTag(message(field.getMessageType(), random, depth + 1));
            default -> out.writeUInt64NoTag(integer(field, random));
        }
    }

    /** In proto2, such a number is an unknown field, which the library lets neither replace nor clear a value. */
    private boolean mayBeUndeclared(FieldDescriptor field) {
        return !field.legacyEnumFieldTreatedAsClosed() || (standard && field.isRepeated());
    }

    /** Keeps most times in their range. */
    private static long integer(FieldDescriptor field, RandomValues random) {
        return switch (random.oneIn(10) ? "" : field.getName()) {
            case "seconds" -> random.bits() % 60_000_000_000L;
            case "nanos" -> random.below(1_000) * random.of(List.of(1L, 1_000L, 1_000_000L));
            default -> random.bits();
        };
    }
}
