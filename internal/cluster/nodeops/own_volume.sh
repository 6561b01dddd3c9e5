find @DIRECTORY@ -xdev \( -name lost+found -o -name .snapshot -o -path '*@*' ! -path "@DIRECTORY@/@NODE@*" \) -prune \
  -o \( ! -user @ID@ -o ! -group @ID@ \) -exec chown -h @ID@:@ID@ {} +
