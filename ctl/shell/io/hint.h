// Decides whether standard error gets notes, hints and progress bars. They are for a person.
//
// A terminal does not prove a person: `kubectl exec -it`, `docker exec -t` and `ssh -t` give one to
// a script, and merge standard error into the output. So a format for programs mutes the notes.
// Warnings and errors are never muted.
#pragma once

#include <ostream>
#include <unistd.h>

#include "common/cli/command.h"
#include "ctl/shell/io/terminal.h"

namespace quorate::ctl {

// The decision is a format flag of the error stream, so it reaches all code that can print a note.
inline long& muting_of(std::ostream& err) {
  static const int kIndex = std::ios_base::xalloc();
  return err.iword(kIndex);
}

// Has no effect on a pipe or a file, which the caller can keep apart from the output.
inline void mute_notes(std::ostream& err) {
  if (is_terminal(STDERR_FILENO)) muting_of(err) = 1;
}

// Mutes the notes if the flags of a v3 command choose a format for programs.
inline void mute_notes_for_format(const cli::Command& command, std::ostream& err) {
  const auto format = command.find_flag("--write-out");
  if (format && format->text() != "simple" && format->text() != "table") mute_notes(err);
  if (command.name() == "edit") return;  // its --raw is about the input
  for (const char* name : {"--print-value-only", "--raw", "--keys-only", "--count-only", "--hex"}) {
    const auto flag = command.find_flag(name);
    if (flag && flag->text() == "true") mute_notes(err);
  }
}

// For the few notes that a pipe gets too.
[[nodiscard]] inline bool are_notes_muted(std::ostream& err) {
  return muting_of(err) != 0;
}

[[nodiscard]] inline bool wants_notes(std::ostream& err) {
  return is_terminal(STDERR_FILENO) && !are_notes_muted(err);
}

// A hint is a note about the output, so the output must be on the terminal too.
[[nodiscard]] inline bool wants_hints(std::ostream& err) {
  return is_terminal(STDOUT_FILENO) && wants_notes(err);
}

}  // namespace quorate::ctl
