package io.covey.benchmarks.cost;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Loads its own copy of Covey's classes, without assertions, and makes the product's report to {@link Bytecodes}. */
final class CountingClassLoader extends ClassLoader {
    private static final String PRODUCT = "io.covey.";
    private static final List<String> HARNESSES = List.of("io.covey.benchmarks.", "io.covey.testkit.");

    CountingClassLoader() {
        super(CountingClassLoader.class.getClassLoader());
        clearAssertionStatus();
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(PRODUCT) || name.equals(Bytecodes.class.getName())) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (file == null) {
                throw new ClassNotFoundException(name);
            }
            boolean harness = HARNESSES.stream().anyMatch(name::startsWith);
            byte[] code = harness ? file.readAllBytes() : instrument(name, file.readAllBytes());
            return defineClass(name, code, 0, code.length);
        } catch (IOException unreadable) {
            throw new ClassNotFoundException(name, unreadable);
        }
    }

    private static byte[] instrument(String className, byte[] code) {
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        ClassVisitor visitor = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String type, @Nullable String signature, String @Nullable [] thrown) {
                MethodVisitor out = super.visitMethod(access, name, type, signature, thrown);
                String method = className.substring(PRODUCT.length()) + "#" + name;
                return name.equals("<clinit>") ? out : new BlockCounter(out, Bytecodes.register(method));
            }
        };
        new ClassReader(code).accept(visitor, 0);
        return writer.toByteArray();
    }

    /** Reports each basic block at its end: before a label, a jump or a return. */
    private static final class BlockCounter extends MethodVisitor {
        private final int method;
        private int instructions;

        BlockCounter(MethodVisitor out, int method) {
            super(Opcodes.ASM9, out);
            this.method = method;
        }

        private void endBlock() {
            if (instructions > 0) {
                super.visitLdcInsn(method);
                super.visitLdcInsn(instructions);
                super.visitMethodInsn(
                        Opcodes.INVOKESTATIC, Type.getInternalName(Bytecodes.class), "add", "(II)V", false);
                instructions = 0;
            }
        }

        @Override
        public void visitLabel(Label label) {
            endBlock();
            super.visitLabel(label);
        }

        @Override
        public void visitInsn(int opcode) {
            instructions++;
            if ((opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN) || opcode == Opcodes.ATHROW) {
                endBlock();
            }
            super.visitInsn(opcode);
        }

        @Override
        public void visitJumpInsn(int opcode, Label label) {
            instructions++;
            endBlock();
            super.visitJumpInsn(opcode, label);
        }

        @Override
        public void visitTableSwitchInsn(int min, int max, Label otherwise, Label... labels) {
            instructions++;
            endBlock();
            super.visitTableSwitchInsn(min, max, otherwise, labels);
        }

        @Override
        public void visitLookupSwitchInsn(Label otherwise, int[] keys, Label[] labels) {
            instructions++;
            endBlock();
            super.visitLookupSwitchInsn(otherwise, keys, labels);
        }

        @Override
        public void visitIntInsn(int opcode, int operand) {
            instructions++;
            super.visitIntInsn(opcode, operand);
        }

        @Override
        public void visitVarInsn(int opcode, int variable) {
            instructions++;
            super.visitVarInsn(opcode, variable);
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            instructions++;
            super.visitTypeInsn(opcode, type);
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String type) {
            instructions++;
            super.visitFieldInsn(opcode, owner, name, type);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String type, boolean isInterface) {
            instructions++;
            super.visitMethodInsn(opcode, owner, name, type, isInterface);
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String type, Handle bootstrap, Object... arguments) {
            instructions++;
            super.visitInvokeDynamicInsn(name, type, bootstrap, arguments);
        }

        @Override
        public void visitLdcInsn(Object value) {
            instructions++;
            super.visitLdcInsn(value);
        }

        @Override
        public void visitIincInsn(int variable, int increment) {
            instructions++;
            super.visitIincInsn(variable, increment);
        }

        @Override
        public void visitMultiANewArrayInsn(String type, int dimensions) {
            instructions++;
            super.visitMultiANewArrayInsn(type, dimensions);
        }
    }
}
