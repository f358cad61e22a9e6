package io.covey.payload;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads a Protobuf message into maps. Unlike {@code DynamicMessage}, it charges for each value before allocating it, and
 * rejects a known field with the wrong wire type, which indicates another schema.
 */
final class ProtobufReader {
    private final CodedInputStream in;
    private final DecodeBudget budget;

    /** Whether a message has lacked a required field. A later occurrence may have completed or replaced it. */
    private boolean mayBeIncomplete;

    private ProtobufReader(byte[] payload, DecodeBudget budget) {
        this.in = CodedInputStream.newInstance(payload);
        this.budget = budget;
    }

    static Map<String, Object> read(Descriptor type, byte[] payload, DecodeBudget budget) {
        budget.chargeBytes(2L * payload.length);
        try {
            ProtobufReader reader = new ProtobufReader(payload, budget);
            Map<String, Object> fields = reader.message(type, null, 0, 1);
            if (reader.mayBeIncomplete) {
                checkRequired(type, fields);
            }
            return fields;
        } catch (IOException e) {
            throw new PayloadException(
                    "invalid Protobuf: " + String.valueOf(e.getMessage()).split("\\. ", 2)[0]);
        }
    }

    /** Reads fields up to a tag, and merges them into an earlier occurrence of the message if there is one. */
    private Map<String, Object> message(Descriptor type, @Nullable Object earlier, int endTag, int depth)
            throws IOException {
        budget.enter(depth);
        List<FieldDescriptor> declared = type.getFields();
        budget.charge(DecodeBudget.STEPS_PER_VALUE + declared.size() / 4L);
        Map<String, Object> fields = earlier == null ? new LinkedHashMap<>() : map(earlier);
        for (int tag = in.readTag(); tag != endTag; tag = in.readTag()) {
            budget.charge(1);
            if (tag == 0 || WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_END_GROUP) {
                throw new InvalidProtocolBufferException("a group is unbalanced");
            }
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null) {
                in.skipField(tag);
            } else {
                field(field, WireFormat.getTagWireType(tag), fields, depth);
            }
        }
        for (FieldDescriptor field : declared) {
            mayBeIncomplete |= field.isRequired() && !fields.containsKey(field.getName());
            if (!field.hasPresence()) { // proto3 does not send a temperature of 0
                valueOrDefault(field, fields);
            }
        }
        return fields;
    }

    private static void checkRequired(Descriptor type, Map<String, Object> fields) throws IOException {
        for (FieldDescriptor field : type.getFields()) {
            Object value = fields.get(field.getName());
            if (value == null && field.isRequired()) {
                throw new InvalidProtocolBufferException("the required field " + field.getName() + " is missing");
            }
            FieldDescriptor element =
                    field.isMapField() ? field.getMessageType().findFieldByNumber(2) : field;
            if (value != null && element.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                for (Object nested :
                        field.isMapField() ? map(value).values() : field.isRepeated() ? list(value) : List.of(value)) {
                    checkRequired(element.getMessageType(), map(nested));
                }
            }
        }
    }

    private void field(FieldDescriptor field, int wireType, Map<String, Object> fields, int depth) throws IOException {
        if (field.isPackable() && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
            List<Object> items = list(valueOrDefault(field, fields));
            int outer = in.pushLimit(in.readRawVarint32());
            while (in.getBytesUntilLimit() > 0) {
                items.add(value(field, null, depth));
            }
            in.popLimit(outer);
        } else if (wireType != field.getLiteType().getWireType()) {
            throw new InvalidProtocolBufferException("the field " + field.getName() + " has another type");
        } else if (field.isMapField()) {
            addEntry(field, map(valueOrDefault(field, fields)), depth);
        } else if (field.isRepeated()) {
            list(valueOrDefault(field, fields)).add(value(field, null, depth));
        } else {
            Object value = value(field, fields.get(field.getName()), depth);
            OneofDescriptor choice = field.getContainingOneof();
            if (choice != null) {
                budget.charge(choice.getFieldCount() / 4);
                choice.getFields().forEach(other -> fields.remove(other.getName()));
            }
            fields.put(field.getName(), value);
        }
    }

    private void addEntry(FieldDescriptor field, Map<String, Object> entries, int depth) throws IOException {
        Map<String, Object> entry = map(value(field, null, depth));
        FieldDescriptor value = field.getMessageType().findFieldByNumber(2);
        if (value.getJavaType() == FieldDescriptor.JavaType.MESSAGE && !entry.containsKey(value.getName())) {
            int outer = in.pushLimit(0); // an omitted message is an empty one, which has its defaults
            entry.put(value.getName(), message(value.getMessageType(), null, 0, depth + 2));
            in.popLimit(outer);
        }
        entries.put(
                valueOrDefault(field.getMessageType().findFieldByNumber(1), entry)
                        .toString(),
                valueOrDefault(value, entry));
    }

    private Object value(FieldDescriptor field, @Nullable Object earlier, int depth) throws IOException {
        budget.charge(DecodeBudget.STEPS_PER_VALUE);
        return switch (field.getType()) {
            case DOUBLE -> Scalars.ofDouble(in.readDouble());
            case FLOAT -> Scalars.ofFloat(in.readFloat());
            case INT32 -> (long) in.readInt32();
            case SINT32 -> (long) in.readSInt32();
            case SFIXED32 -> (long) in.readSFixed32();
            case UINT32 -> Integer.toUnsignedLong(in.readUInt32());
            case FIXED32 -> Integer.toUnsignedLong(in.readFixed32());
            case INT64 -> in.readInt64();
            case SINT64 -> in.readSInt64();
            case SFIXED64 -> in.readSFixed64();
            case UINT64 -> Scalars.unsigned(in.readUInt64());
            case FIXED64 -> Scalars.unsigned(in.readFixed64());
            case BOOL -> in.readBool();
            case STRING -> field.needsUtf8Check() ? in.readStringRequireUtf8() : in.readString();
            case BYTES -> in.readByteArray();
            case ENUM -> {
                int number = in.readEnum();
                EnumValueDescriptor known = field.getEnumType().findValueByNumber(number);
                yield known == null ? (Object) (long) number : known.getName();
            }
            case GROUP ->
                message(
                        field.getMessageType(),
                        earlier,
                        field.getNumber() << 3 | WireFormat.WIRETYPE_END_GROUP,
                        depth + 1);
            case MESSAGE -> {
                int outer = in.pushLimit(in.readRawVarint32());
                Object nested = message(field.getMessageType(), earlier, 0, depth + 1);
                in.popLimit(outer);
                yield nested;
            }
        };
    }

    private Object valueOrDefault(FieldDescriptor field, Map<String, Object> fields) {
        return fields.computeIfAbsent(field.getName(), name -> defaultOf(field));
    }

    private Object defaultOf(FieldDescriptor field) {
        budget.charge(DecodeBudget.STEPS_PER_VALUE);
        return emptyValue(field);
    }

    /** Returns the value of a field that proto3 does not send. */
    static Object emptyValue(FieldDescriptor field) {
        if (field.isRepeated() && !field.isMapField()) {
            return new ArrayList<>();
        }
        return switch (field.getJavaType()) {
            case INT, LONG -> 0L;
            case FLOAT, DOUBLE -> 0.0;
            case BOOLEAN -> false;
            case STRING, BYTE_STRING -> "";
            case ENUM -> ((EnumValueDescriptor) field.getDefaultValue()).getName();
            case MESSAGE -> new LinkedHashMap<>();
        };
    }

    @SuppressWarnings("unchecked") // the descriptor determines the type
    static Map<String, Object> map(Object value) {
        return (Map<String, Object>) value;
    }

    @SuppressWarnings("unchecked") // the descriptor determines the type
    static List<Object> list(Object value) {
        return (List<Object>) value;
    }
}
