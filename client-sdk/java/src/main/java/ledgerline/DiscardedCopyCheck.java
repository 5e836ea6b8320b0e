package ledgerline;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionStatementTree;
import com.sun.source.tree.LambdaExpressionTree;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.Plugin;
import com.sun.source.util.TaskEvent;
import com.sun.source.util.TaskListener;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import javax.lang.model.element.ExecutableElement;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.type.DeclaredType;
import javax.lang.model.type.TypeKind;
import javax.lang.model.util.ElementFilter;
import javax.tools.Diagnostic;

/**
 * A javac plugin that rejects code which discards the result of a {@code with} method or of {@code partition}. Such a
 * call has no effect, so {@code capture.withAmount(450);} would capture the whole hold. At run time, that cannot be
 * distinguished from using a request as a template. javac finds the plugin in the jar; applications never call it.
 */
public final class DiscardedCopyCheck implements Plugin {
  @Override
  public String getName() {
    return "LedgerlineDiscardedCopy";
  }

  @Override
  public boolean autoStart() {
    return true;
  }

  @Override
  public void init(JavacTask task, String... args) {
    task.addTaskListener(new TaskListener() {
      @Override
      public void finished(TaskEvent event) {
        if (event.getKind() != TaskEvent.Kind.ANALYZE || event.getTypeElement() == null) return;
        TreePath type = Trees.instance(task).getPath(event.getTypeElement());
        if (type != null) new Scanner(task, type.getCompilationUnit()).scan(type, null);
      }
    });
  }

  private static final class Scanner extends TreePathScanner<Void, Void> {
    private final JavacTask task;
    private final Trees trees;
    private final CompilationUnitTree file;

    Scanner(JavacTask task, CompilationUnitTree file) {
      this.task = task;
      this.file = file;
      trees = Trees.instance(task);
    }

    @Override
    public Void visitMethodInvocation(MethodInvocationTree call, Void unused) {
      TreePath parent = getCurrentPath().getParentPath();
      if (returnsCopy()) {
        Tree owner = parent.getLeaf();
        if (owner instanceof ExpressionStatementTree || (owner instanceof LambdaExpressionTree && isConsumer(parent))) {
          report(call);
        }
      }
      return super.visitMethodInvocation(call, unused);
    }

    @Override
    public Void visitMemberReference(MemberReferenceTree reference, Void unused) {
      if (returnsCopy() && isConsumer(getCurrentPath())) report(reference);
      return super.visitMemberReference(reference, unused);
    }

    private boolean returnsCopy() {
      if (!(trees.getElement(getCurrentPath()) instanceof ExecutableElement method)) return false;
      if (!(method.getEnclosingElement() instanceof TypeElement owner)) return false;
      String name = method.getSimpleName().toString();
      if (name.equals("partition")) return owner.getQualifiedName().contentEquals("ledgerline.Ledgerline");
      return name.startsWith("with") && owner.getSuperclass().toString().equals("ledgerline.model.Params");
    }

    /** A function without parameters is exempt, because {@code assertThrows} takes one. */
    private boolean isConsumer(TreePath function) {
      if (!(trees.getTypeMirror(function) instanceof DeclaredType type)) return false;
      var members = task.getElements().getAllMembers((TypeElement) type.asElement());
      return ElementFilter.methodsIn(members).stream().anyMatch(method ->
          method.getModifiers().contains(Modifier.ABSTRACT)
              && method.getReturnType().getKind() == TypeKind.VOID
              && !method.getParameters().isEmpty());
    }

    private void report(Tree call) {
      String name = trees.getElement(getCurrentPath()).getSimpleName().toString();
      String message = name + " returns a copy and leaves the original unchanged: use its result";
      trees.printMessage(Diagnostic.Kind.ERROR, message, call, file);
    }
  }
}
