kubectl -n work exec reader -- env | grep -q COLOR=red
