find "@DIRECTORY@/@NODE@/stream" -name '*.index' -size +8c -exec stat -c '%s %n' {} + 2>/dev/null | while read -r size index; do
  extra=$(((size - 8) % 29))
  [ "$extra" != 0 ] && [ "$(od -A n -t x1 -N 8 "$index" | tr -d ' ')" = 4f53494900000001 ] || continue
  if truncate -s $((size - extra)) "$index"; then echo "Removed an incomplete record of $extra bytes from $index"; fi
done
