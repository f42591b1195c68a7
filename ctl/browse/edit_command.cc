#include <ostream>

#include <fmt/format.h>

#include "common/client/errors.h"
#include "ctl/browse/browse_command.h"
#include "ctl/browse/commands.h"
#include "ctl/browse/draft.h"
#include "ctl/browse/text/edited_value.h"
#include "ctl/v3/output/decoding.h"

namespace quorate::ctl::browse {
namespace {

Error not_saved(const Error& cause) {
  return {cause.code, cause.message + ". Nothing was saved"};
}

Error edit_conflict(const Run& run, const std::string& key) {
  return not_saved({Code::aborted, fmt::format("{} has changed in the meantime; see {}",
                                               Style{}.key(key), run.command("history", {key}))});
}

// Returns the revision of the put. `original` has mod_revision 0 for a new key.
Result<std::int64_t> save_edit(const Run& run, const mvccpb::KeyValue& original,
                               const std::string& value) {
  // The connection may have broken while the editor ran. The client repeats a read then, but
  // not a write.
  const auto present = run.store().get(original.key());
  if (!present) return not_saved(present.error());
  pb::TxnRequest request;
  *request.add_compare() = unchanged(original.key(), original.mod_revision());
  pb::PutRequest& put = *request.add_success()->mutable_request_put();
  put.set_key(original.key());
  put.set_value(value);
  // Naming the lease would need the right to write all its keys.
  put.set_ignore_lease(original.lease() != 0);
  const auto response = run.store().txn(request);
  if (!response) {
    const Error& error = response.error();
    if (error.code == Code::permission_denied || client::is_too_large(error))
      return not_saved(error);
    return Error{error.code, error.message + ". The value may not have been saved"};
  }
  if (!response->succeeded()) return edit_conflict(run, original.key());
  return response->header().revision();
}

void print_edit(const Run& run, std::int64_t revision) {
  if (!run.style.is_json) {
    run.context.out() << (revision == 0 ? "Nothing changed."
                                        : fmt::format("Saved at revision {}.", revision))
                      << '\n';
    return;
  }
  run.context.out()
      << json::Object{}.add("saved", revision != 0).add_unless_empty("revision", revision).line();
}

class Edit final : public BrowseCommand {
 public:
  Edit()
      : BrowseCommand{{.use = "edit [options] <key>",
                       .summary = "Change a value in your editor",
                       .description = "Opens the value in $VISUAL, $EDITOR or vi, and saves it if "
                                      "nobody else has changed the key.\n"
                                      "If the key has changed, your text is kept in a file. A "
                                      "missing key is created.\n\n"
                                      "The key keeps its lease. The value keeps its encoding, its "
                                      "line endings, and its final newline\nor the lack of one.",
                       .examples = "  quoratectl edit app/config.yaml\n"
                                   "  EDITOR='code --wait' quoratectl edit app/config.yaml",
                       .group = Group::key_value,
                       .arguments = {cli::Argument::key}}} {
    flags().add("raw", is_raw_, "store the file's bytes as they are; needed for binary values");
  }

 private:
  [[nodiscard]] std::string mistake(const std::vector<std::string>& args) const override {
    return args.size() != 1 || args[0].empty() ? "edit takes one key" : "";
  }

  Status browse(const Run& run, const std::vector<std::string>& args) override {
    const auto found = run.store().get(args[0]);
    if (!found) return found.error();
    mvccpb::KeyValue original;
    original.set_key(args[0]);
    if (!found->kvs().empty()) original = found->kvs(0);
    if (!is_raw_ && !is_text(original.value())) {
      return Error{
          Code::failed_precondition,
          "the value is not text, and most editors would corrupt it. --raw edits it anyway"};
    }
    const auto draft = Draft::create(run.context.invocation(), args[0], original.value());
    if (!draft) return draft.error();
    const auto revision = edit(run, original, *draft);
    if (revision && *revision == 0 && draft->has_other_files()) {
      run.context.err() << "Your editor left another file beside " << draft->path() << '\n';
      print_edit(run, 0);
      return {};
    }
    if (revision || draft->holds_only(original.value())) {
      draft->remove();
      if (!revision) return revision.error();
      print_edit(run, *revision);
      return {};
    }
    return Error{revision.error().code,
                 revision.error().message + ".\nYour text is in " + draft->path()};
  }

  // Returns the revision of the put, or 0 if the value is as it was.
  Result<std::int64_t> edit(const Run& run, const mvccpb::KeyValue& original,
                            const Draft& draft) const {
    const auto opened = std::chrono::steady_clock::now();
    if (const Status edited = draft.edit(run.context.invocation()); !edited) {
      return not_saved(edited.error());
    }
    const auto saved = draft.read();
    if (!saved) return not_saved(saved.error());
    if (*saved == original.value() && !(is_raw_ && original.mod_revision() == 0)) {
      if (std::chrono::steady_clock::now() - opened < std::chrono::seconds{1}) {
        run.hint("If the editor is still open, make it wait: EDITOR='code --wait'");
      }
      return std::int64_t{0};
    }
    if (is_raw_) {
      const Status sound = v3::check_envelope(*saved, run.context.err());
      if (!sound) return not_saved(sound.error());
      return save_edit(run, original, *saved);
    }
    const auto edited = edited_value(original.value(), *saved);
    if (!edited) return not_saved(edited.error());
    if (edited->value.empty() && !original.value().empty()) {
      return not_saved({Code::aborted, "the file is empty; --raw stores an empty value"});
    }
    for (const std::string& note : edited->notes) run.context.err() << note << '\n';
    if (edited->value == original.value()) return std::int64_t{0};
    return save_edit(run, original, edited->value);
  }

  bool is_raw_ = false;
};

}  // namespace

std::unique_ptr<Command> make_edit() {
  return std::make_unique<Edit>();
}

}  // namespace quorate::ctl::browse
