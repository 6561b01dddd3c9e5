own="@DIRECTORY@/@NODE@"
[ -d "$own" ] || echo "@EMPTY@" > @REPORT@ || true
for found in @DIRECTORY@/*@* @DIRECTORY@/mnesia/*@*; do
  case "$found" in "$own"|*-plugins-expand) continue;; esac
  [ -d "$found" ] || continue
  echo "@PREFIX@${found#@DIRECTORY@/}" | tee @REPORT@
  [ -d "$own" ] || exit 1
done
