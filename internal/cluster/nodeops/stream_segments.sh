find "@DIRECTORY@/@NODE@/stream" -name '*.segment' -size +8c -exec stat -c '%s %n' {} + 2>/dev/null | while read -r size segment; do
  cmp -s -n $((size - 8)) "$segment" /dev/zero 8 || continue
  if truncate -s 8 "$segment"; then echo "Removed $((size - 8)) bytes of zeros from $segment"; fi
done
