#include <istream>
#include <map>

#include <yaml-cpp/anchor.h>
#include <yaml-cpp/emitterstyle.h>
#include <yaml-cpp/eventhandler.h>
#include <yaml-cpp/exceptions.h>
#include <yaml-cpp/parser.h>

#include "common/json/base64.h"
#include "common/text/go_text.h"
#include "common/text/utf8.h"
#include "ctl/transfer/readers.h"

namespace quorate::ctl::transfer {
namespace {

constexpr std::string_view kStandardTag = "tag:yaml.org,2002:";

// Only an exception stops yaml-cpp's parser.
struct YamlStop {
  Error error;
};

std::uint64_t line_of(const YAML::Mark& mark) {
  return static_cast<std::uint64_t>(std::max(mark.line, 0)) + 1;
}

// yaml-cpp 0.7 turns the escapes \N and \_ into one byte each, not into UTF-8. The source is UTF-8,
// so no other byte can be stray.
std::string mend_escapes(std::string_view scalar) {
  if (is_utf8(scalar)) return std::string{scalar};
  std::string text;
  for (std::size_t length = 0; !scalar.empty(); scalar.remove_prefix(length)) {
    if (utf8_length(scalar) == 0) text += '\xc2';
    length = std::max<std::size_t>(utf8_length(scalar), 1);
    text += scalar.substr(0, length);
  }
  return text;
}

// The tags "?" and "!" stand for plain and quoted scalars without a tag.
Result<std::string> scalar_bytes(const YAML::Mark& mark, std::string_view tag, std::string scalar) {
  if (tag == "?" || tag == "!") return mend_escapes(scalar);
  const auto type = tag.starts_with(kStandardTag) ? tag.substr(kStandardTag.size()) : "";
  if (type == "str" || type == "int" || type == "float" || type == "bool") {
    return mend_escapes(scalar);
  }
  if (type != "binary") {
    return bad_line(line_of(mark), "unknown tag; put text that begins with ! in quotes");
  }
  std::erase(scalar, ' ');
  std::string bytes;
  if (json::decode_base64(scalar, bytes)) return bad_line(line_of(mark), "!!binary is not base64");
  return bytes;
}

class YamlEvents final : public YAML::EventHandler {
 public:
  explicit YamlEvents(EntryBuilder& builder) : builder_{builder} {}

  // At a stray comma, yaml-cpp 0.7 reports empty documents without end.
  void OnDocumentStart(const YAML::Mark& mark) override {
    if (mark.line == document_.line && mark.column == document_.column) {
      check(bad_line(line_of(mark), "not YAML: unexpected character"));
    }
    document_ = mark;
    anchors_.clear();
  }
  void OnDocumentEnd() override {}
  void OnNull(const YAML::Mark& mark, YAML::anchor_t) override {
    if (depth_ > 0) check(builder_.null(line_of(mark)));  // otherwise the document is empty
  }
  void OnAlias(const YAML::Mark& mark, YAML::anchor_t anchor) override {
    const auto found = anchors_.find(anchor);
    if (found == anchors_.end()) check(bad_line(line_of(mark), "an alias may only stand for text"));
    check(builder_.text(found->second, line_of(mark)));
  }
  void OnScalar(const YAML::Mark& mark, const std::string& tag, YAML::anchor_t anchor,
                const std::string& value) override {
    last_line_ = line_of(mark);
    auto bytes = scalar_bytes(mark, tag, value);
    if (!bytes) check(bytes.error());
    if (anchor != YAML::NullAnchor) anchors_[anchor] = *bytes;
    check(builder_.text(std::move(*bytes), line_of(mark)));
  }
  void OnSequenceStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t,
                       YAML::EmitterStyle::value) override {
    ++depth_;
    check(builder_.begin_list(line_of(mark)));
  }
  void OnSequenceEnd() override {
    --depth_;
    builder_.end_list();
  }
  void OnMapStart(const YAML::Mark& mark, const std::string&, YAML::anchor_t,
                  YAML::EmitterStyle::value) override {
    ++depth_;
    check(builder_.begin_object(line_of(mark)));
  }
  void OnMapEnd() override {
    --depth_;
    check(builder_.end_object());
  }

  [[nodiscard]] std::uint64_t last_line() const { return last_line_; }

 private:
  static void check(const Status& status) {
    if (!status) throw YamlStop{status.error()};
  }

  EntryBuilder& builder_;
  YAML::Mark document_ = YAML::Mark::null_mark();
  std::map<YAML::anchor_t, std::string> anchors_;
  int depth_ = 0;
  std::uint64_t last_line_ = 1;
};

Status parse_yaml(std::istream& in, YamlEvents& events) {
  try {
    YAML::Parser parser{in};
    while (parser.HandleNextDocument(events)) {
    }
    return {};
  } catch (const YamlStop& stop) {
    return stop.error;
  } catch (const YAML::Exception& error) {
    if (error.msg == YAML::ErrorMsg::DOC_IN_SCALAR) {
      return bad_line(events.last_line(), "a quote in this line or after it is never closed");
    }
    const std::string why = go_quoted(error.msg);  // it may hold a character of the file
    return bad_line(line_of(error.mark), "not YAML: " + why.substr(1, why.size() - 2));
  }
}

}  // namespace

Status read_yaml(TextSource& source, EntryBuilder& builder) {
  // yaml-cpp 0.7 accepts a quote that is still open at the end of the text, but not one that is
  // open at the end of a document.
  source.append_at_end("...\n");
  std::istream in{&source};
  YamlEvents events{builder};
  const Status parsed = parse_yaml(in, events);
  return source.status() ? parsed : source.status();
}

}  // namespace quorate::ctl::transfer
