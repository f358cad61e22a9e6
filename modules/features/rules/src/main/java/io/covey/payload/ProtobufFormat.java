package io.covey.payload;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The message types of a Protobuf descriptor set, of which one may be selected. */
public final class ProtobufFormat implements PayloadFormat {
    private static final String EXPECTED = "; expected the output of protoc --include_imports --descriptor_set_out";

    /** The types by full name, and by simple name where that is unique. */
    private final Map<String, Descriptor> types;

    private final @Nullable Descriptor selected;

    private ProtobufFormat(Map<String, Descriptor> types, @Nullable Descriptor selected) {
        this.types = types;
        this.selected = selected;
    }

    /** Reads a serialized {@code FileDescriptorSet}, or throws a {@link PayloadException}. */
    public static ProtobufFormat parse(byte[] descriptorSet) {
        Map<String, FileDescriptor> files = new LinkedHashMap<>();
        try {
            for (FileDescriptorProto file :
                    FileDescriptorSet.parseFrom(descriptorSet).getFileList()) {
                for (String imported : file.getDependencyList()) {
                    if (!files.containsKey(imported)) {
                        throw new PayloadException("it lacks the import " + imported + EXPECTED);
                    }
                }
                FileDescriptor[] imports =
                        file.getDependencyList().stream().map(files::get).toArray(FileDescriptor[]::new);
                files.putIfAbsent(file.getName(), build(file, imports));
            }
        } catch (InvalidProtocolBufferException malformed) {
            throw new PayloadException("it is not a descriptor set" + EXPECTED);
        }
        return new ProtobufFormat(index(files.values()), null);
    }

    private static FileDescriptor build(FileDescriptorProto file, FileDescriptor[] imports) {
        try {
            return FileDescriptor.buildFrom(file, imports);
        } catch (DescriptorValidationException | RuntimeException invalid) { // the library does not validate all fields
            throw new PayloadException("invalid descriptor: " + invalid.getMessage());
        }
    }

    private static Map<String, Descriptor> index(Collection<FileDescriptor> files) {
        List<Descriptor> all = new ArrayList<>();
        files.forEach(file -> all.addAll(file.getMessageTypes()));
        if (all.isEmpty()) {
            throw new PayloadException("it has no message type" + EXPECTED);
        }
        for (int i = 0; i < all.size(); i++) {
            all.addAll(all.get(i).getNestedTypes());
        }
        Map<String, Descriptor> types = new TreeMap<>();
        all.stream().collect(Collectors.groupingBy(Descriptor::getName)).forEach((name, same) -> {
            if (same.size() == 1) {
                types.put(name, same.get(0));
            }
        });
        all.forEach(type -> types.put(type.getFullName(), type));
        return types;
    }

    @Override
    public ProtobufFormat ofType(String messageType) {
        Descriptor type = types.get(messageType);
        if (type == null) {
            throw new PayloadException("unknown message type '" + messageType + "'; expected one such as "
                    + types.keySet().stream().limit(5).collect(Collectors.joining(", ")));
        }
        return new ProtobufFormat(types, type);
    }

    /** Throws a {@link PayloadException} unless a message type is selected. */
    public void requireType() {
        if (selected == null) {
            throw new PayloadException("name the message type in the third argument, or in the schema's message-type");
        }
    }

    /** Returns a decoder whose results follow Protobuf's canonical JSON mapping. */
    public PayloadFormat asJson() {
        requireType();
        return (payload, budget) ->
                new ProtobufJson(types, budget).decode(Objects.requireNonNull(selected), payload, 1);
    }

    @Override
    public Map<String, Object> decode(byte[] payload, DecodeBudget budget) {
        requireType();
        return ProtobufReader.read(Objects.requireNonNull(selected), payload, budget);
    }
}
